import type { Cluster } from '../kubectl.ts';

/**
 * Returns the cluster that CONTEXT and NAMESPACE name. The default namespace is `tradewind`. The default context is
 * kubectl's current one or, for kind, `kind-$CLUSTER`, which `make up` creates.
 */
export function resolveCluster(topology: 'kubernetes' | 'kind', env: NodeJS.ProcessEnv): Cluster {
  const context = env.CONTEXT || (topology === 'kind' ? `kind-${env.CLUSTER || 'tradewind'}` : undefined);
  return { namespace: env.NAMESPACE || 'tradewind', ...(context !== undefined && { context }) };
}
