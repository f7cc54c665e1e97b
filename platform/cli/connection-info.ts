import type { ConnectionInfo } from '@tradewind/access/connection-info.ts';
import type { PlatformTarget } from './target.ts';

/**
 * Returns the connection details of a platform's stores, log and work queue.
 * @param databases the databases that a pod must have variables for.
 * @throws CodedError `config-invalid`
 */
export async function connectionInfoOf(
  place: Exclude<PlatformTarget, { type: 'kubernetes' }>,
  env: NodeJS.ProcessEnv,
  databases: { name: string }[] = [],
): Promise<ConnectionInfo> {
  return place.type === 'folder'
    ? place.platform
    : (await import('@tradewind/kubernetes/connection-info.ts')).readConnectionInfo(databases, env);
}
