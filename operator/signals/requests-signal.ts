import type { Clock } from '@tradewind/chassis/clock.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Pod } from '../kubernetes/objects.ts';
import { isReady } from '../kubernetes/pods.ts';
import type { Reading } from '../plan/plan.ts';
import { replicasForRequests } from '../plan/requests.ts';
import type { RequestsSpec } from '../resource/signals.ts';
import { METRICS_PORT, sumMetric } from './pod-metrics.ts';
import { Polled } from './polled.ts';
import type { Replicas, SignalReaders, SignalSource } from './signal-source.ts';

export const IN_FLIGHT = 'http_requests_in_flight';
const ASK_EVERY_MS = 500;

/** A scaling signal from the in-flight requests that each pod reports in its metrics. */
export class RequestsSignal implements SignalSource {
  readonly #spec: RequestsSpec;
  readonly #readMetrics: SignalReaders['readMetrics'];
  readonly #requests: Polled<number>;
  #ready: readonly Pod[] = [];

  constructor(spec: RequestsSpec, readMetrics: SignalReaders['readMetrics'], clock: Clock) {
    this.#spec = spec;
    this.#readMetrics = readMetrics;
    this.#requests = new Polled({ ask: () => this.#count(), everyMs: ASK_EVERY_MS, clock });
  }

  async read({ pods, set }: Replicas): Promise<Reading> {
    const { perReplica, metric = IN_FLIGHT } = this.#spec;
    const signal = `requestsInFlight ${metric}`;
    this.#ready = pods.filter((pod) => isReady(pod) && pod.metadata.deletionTimestamp === undefined);
    const unready = Math.max(0, set - this.#ready.length);
    try {
      const requests = await this.#requests.read();
      const wanted = replicasForRequests({ requests, unready }, { perReplica, current: set });
      return { signal, state: 'read', value: requests, ...wanted, handles: `${perReplica} at a time` };
    } catch (error) {
      return { signal, state: 'unreadable', problem: errorMessage(error) };
    }
  }

  async #count(): Promise<number> {
    const counts = await Promise.all(this.#ready.map((pod) => this.#countOf(pod)));
    return counts.reduce((sum, each) => sum + each, 0);
  }

  async #countOf(pod: Pod): Promise<number> {
    const { port = METRICS_PORT, metric = IN_FLIGHT } = this.#spec;
    const found = sumMetric(await this.#readMetrics(pod, port), metric);
    if (found === undefined || !Number.isFinite(found))
      throw new Error(`the pod ${pod.metadata.name} shows no number for ${metric} at port ${port}`);
    return found;
  }
}
