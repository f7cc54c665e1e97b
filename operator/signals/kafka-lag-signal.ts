import type { Clock } from '@tradewind/chassis/clock.ts';
import { observeCommits, type CommittedPace } from '../plan/committed-pace.ts';
import { backlogOf } from '../plan/lag.ts';
import type { Reading } from '../plan/plan.ts';
import type { KafkaLagSpec } from '../resource/signals.ts';
import { wishForBacklog } from './backlog-wish.ts';
import type { Replicas, SignalReaders, SignalSource } from './signal-source.ts';

/** Makes a wish for replicas of each reading of one group, and learns the group's pace meanwhile. */
export class KafkaLagSignal implements SignalSource {
  readonly #spec: KafkaLagSpec;
  readonly #readers: Pick<SignalReaders, 'readLag'>;
  readonly #clock: Clock;
  readonly #known: number | undefined;
  #seen: CommittedPace | undefined;

  /** @param known records that a replica could handle a second, when it was watched before */
  constructor(spec: KafkaLagSpec, readers: Pick<SignalReaders, 'readLag'>, clock: Clock, known?: number) {
    this.#spec = spec;
    this.#readers = readers;
    this.#clock = clock;
    this.#known = known;
  }

  async read(replicas: Replicas): Promise<Reading> {
    const found = await this.#readers.readLag(this.#spec);
    const at = this.#clock.elapsed();
    const signal = `kafkaLag ${this.#spec.group}`;
    if (found.state === 'unreadable') return { signal, ...found };
    const backlog = backlogOf(found.lag);
    const offsets = found.lag.map(({ committed }) => committed);
    const handled = offsets.reduce((sum, each) => sum + each, 0);
    const { records, partitions } = backlog;
    const position = { at, written: handled + records, handled, replicas: replicas.ready, partitions, offsets };
    this.#seen = observeCommits(this.#seen, position, this.#known);
    const wish = wishForBacklog(backlog, this.#seen.pace, { goal: this.#spec, current: replicas.set });
    return { signal, state: 'read', ...wish };
  }
}
