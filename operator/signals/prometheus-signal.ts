import type { Clock } from '@tradewind/chassis/clock.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Reading } from '../plan/plan.ts';
import type { PrometheusSpec } from '../resource/signals.ts';
import { Polled } from './polled.ts';
import type { SignalReaders, SignalSource } from './signal-source.ts';

/** Interval between two queries. Prometheus scrapes its targets less often than this. */
const ASK_EVERY_MS = 1_000;

/** A scaling signal from a Prometheus query, whose value is divided among the replicas. */
export class PrometheusSignal implements SignalSource {
  readonly #spec: PrometheusSpec;
  readonly #value: Polled<number>;

  constructor(spec: PrometheusSpec, query: SignalReaders['query'], clock: Clock) {
    this.#spec = spec;
    this.#value = new Polled({ ask: () => query(spec.query), everyMs: ASK_EVERY_MS, clock });
  }

  async read(): Promise<Reading> {
    const { query, perReplica } = this.#spec;
    const signal = `prometheus ${query}`;
    try {
      const value = await this.#value.read();
      const replicas = Math.max(0, Math.ceil(value / perReplica));
      return { signal, state: 'read', value, replicas, handles: `${perReplica} at a time` };
    } catch (error) {
      return { signal, state: 'unreadable', problem: errorMessage(error) };
    }
  }
}
