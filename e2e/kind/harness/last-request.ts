import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { Pod } from './pods.ts';

/**
 * A script that prints when a caller started, and when it sent its last request to each replica. It runs in the caller's pod, since only
 * Prometheus may reach the admin port from outside, and in bash, since a second Node.js would exceed the pod's memory.
 */
const PRINT_TIMES = String.raw`
  exec 3<>/dev/tcp/127.0.0.1/9090
  printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3
  grep -E '^(process_start_time|balancer_last_request_timestamp)_seconds' <&3
`;

export interface PodFailure {
  /** Pods that will fail. */
  pods: Pod[];
  /** The pods that send requests to the failing ones, and keep running. */
  callers: Pod[];
  /**
   * Makes the pods fail.
   * @returns when they failed, in epoch ms
   */
  strike(): Promise<number>;
  /** How long after the failure the callers are asked. The pods must not be back before then. */
  forMs: number;
}

/**
 * Makes pods fail, and later asks their callers for the last request to them, or to their service's host name.
 * @returns as soon as the pods have failed, with a promise of the time until that request, in ms
 */
export async function failPods(
  cluster: Cluster,
  { pods, callers, strike, forMs }: PodFailure,
): Promise<{ lastRequest: Promise<number> }> {
  const hosts = pods.flatMap(({ metadata: { labels }, status }) => [status.podIP, labels['app.kubernetes.io/name']]);
  const failedAt = await strike();
  const measure = async (): Promise<number> => {
    await sleep(forMs);
    const printed = await Promise.all(
      callers.map(({ metadata: { name } }) => kubectl(cluster, ['exec', name, '--', 'bash', '-c', PRINT_TIMES])),
    );
    const requests = [...printed.join('\n').matchAll(/endpoint="([^"]+)".* ([\d.]+)$/gm)];
    if (!requests.some(([, origin = '']) => isIP(hostOf(origin))))
      throw new Error('The callers tell of no request to the address of any pod.');
    if (printed.some((text) => 1_000 * Number(/^process_start_time_seconds (\d+)/m.exec(text)?.[1]) > failedAt))
      throw new Error('A caller has restarted, and has forgotten its requests.');
    const [last] = requests
      .map(([, origin = '', seconds]) => ({ origin, afterMs: Math.round(1_000 * Number(seconds)) - failedAt }))
      .filter(({ origin, afterMs }) => afterMs > 0 && hosts.includes(hostOf(origin)))
      .sort((one, other) => other.afterMs - one.afterMs);
    if (last) process.stdout.write(`The last request went to ${last.origin}.\n`);
    return last?.afterMs ?? 0;
  };
  const lastRequest = measure();
  lastRequest.catch(() => undefined); // The promise is awaited after the recovery.
  return { lastRequest };
}

const hostOf = (origin: string): string => new URL(origin).hostname.replaceAll(/[[\]]/g, '');
