import { setTimeout as sleep } from 'node:timers/promises';
import { kubectlLines, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { Pod } from './pods.ts';
import { createRequestCounts, type RequestCounts } from './request-counts.ts';

/**
 * A script that prints a caller's request counts. It runs in the caller's pod, since only Prometheus may reach the
 * admin port from outside, and in bash, since a second Node.js would exceed the pod's memory. The script outlives
 * `kubectl`, so it ends by itself after a given time. Each reading takes CPU from the caller, so readings are 250 ms
 * apart. A count has the time at which it was read, so a request may seem that much later than it was.
 */
const PRINT_COUNTS = String.raw`
  while ((SECONDS < $0)); do
    exec 3<>/dev/tcp/127.0.0.1/9090
    printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3
    counts=$(grep ^balancer_requests_total <&3)
    printf '%s\t%s\n' "$((${'$'}{EPOCHREALTIME/[.,]/} / 1000))" "${'$'}{counts//$'\n'/$'\t'}"
    exec 3>&-
    sleep 0.25
  done
`;
/** The longest time from the first counts until the pods fail. */
const STRIKE_WITHIN_MS = 20_000;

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
  /** How long requests are counted after the failure. The pods must not be back before then. */
  forMs: number;
}

/**
 * Makes pods fail, and goes on counting the requests that callers send to them, or to their service's host name.
 * @returns as soon as the pods have failed, with a promise of the time until the last such request, in ms
 */
export async function failPods(
  cluster: Cluster,
  { pods, callers, strike, forMs }: PodFailure,
): Promise<{ lastRequest: Promise<number> }> {
  const counts = createRequestCounts(
    pods.flatMap(({ metadata: { labels }, status }) => [status.podIP ?? '', labels['app.kubernetes.io/name'] ?? '']),
  );
  const over = new AbortController();
  const watches = callers.map((caller) =>
    watch(cluster, caller, { counts, signal: over.signal, forMs: forMs + STRIKE_WITHIN_MS }),
  );
  await Promise.all(watches.map(({ begun }) => begun));
  const failedAt = await strike();
  const measure = async (): Promise<number> => {
    await Promise.race([sleep(forMs), ...watches.map(({ ended }) => ended)]);
    over.abort();
    await Promise.all(watches.map(({ ended }) => ended));
    return Math.max(0, counts.lastAt - failedAt);
  };
  const lastRequest = measure();
  lastRequest.catch(() => undefined); // The promise is awaited after the recovery.
  return { lastRequest };
}

/** Reads what a pod sends to others. `begun` resolves with the first counts. */
function watch(
  cluster: Cluster,
  { metadata: { name } }: Pod,
  { counts, signal, forMs }: { counts: RequestCounts; signal: AbortSignal; forMs: number },
): { begun: Promise<void>; ended: Promise<void> } {
  const begun = Promise.withResolvers<void>();
  const read = async (): Promise<void> => {
    const program = ['bash', '-c', PRINT_COUNTS, String(Math.ceil(forMs / 1_000))];
    for await (const line of kubectlLines(cluster, ['exec', name, '--', ...program], signal)) {
      counts.read(name, line);
      begun.resolve();
    }
    if (!signal.aborted) throw new Error(`${name} does not tell its requests any more`);
  };
  const ended = read();
  return { begun: Promise.race([begun.promise, ended]), ended };
}
