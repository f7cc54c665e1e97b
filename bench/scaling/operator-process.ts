import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';

/** The flags for Node that charts/operator sets. */
const FLAGS = ['--max-semi-space-size=2', '--heap-growing-percent=25', '--liftoff-only'];

export interface OperatorProcess {
  /** Returns the CPU time that the process has used so far. */
  cpuMs(): number;
  stop(): Promise<void>;
}

/**
 * Starts an operator on this machine, with the reconcilers that it has in a pod.
 * @param root the checkout whose operator runs
 */
export async function startOperator(root: string, cluster: Cluster, brokers: string[]): Promise<OperatorProcess> {
  const [port = 0] = await findFreePorts(1);
  const child = spawn(process.execPath, [...FLAGS, path.join(root, 'operator/main.ts')], {
    stdio: ['ignore', 'inherit', 'inherit'],
    env: {
      ...process.env,
      CONTEXT: cluster.context,
      NAMESPACE: cluster.namespace,
      KAFKA_BROKERS: brokers.join(),
      ADMIN_PORT: String(port),
      REACH_PODS: 'true',
      LOG_LEVEL: 'warn',
    },
  });
  const exited = once(child, 'exit');
  return {
    cpuMs: () => processTreeUsage([child.pid ?? 0]).nodeCpuMs,
    async stop() {
      child.kill();
      await exited;
    },
  };
}
