import type { Clock } from '@tradewind/chassis/clock.ts';
import type { GroupLag } from '@tradewind/log/port.ts';
import { observeCommits, type CommittedPace } from '../plan/committed-pace.ts';
import { GroupWatch } from '../plan/group-watch.ts';
import { backlogOf } from '../plan/lag.ts';
import type { Pace } from '../plan/pace.ts';
import type { Reading } from '../plan/plan.ts';
import type { GroupMemory, KafkaLagSpec } from '../resource/signals.ts';
import { desiredReplicas } from './desired-replicas.ts';
import type { CancelWatch } from './idle-groups.ts';
import type { Replicas, SignalReaders, SignalSource } from './signal-source.ts';

/** The state that an earlier leader saved about the consumer group. */
interface EarlierWatch extends GroupMemory {
  /** The measured peak throughput of one replica. */
  handledPerSecond?: number | undefined;
}

type LagReaders = Pick<SignalReaders, 'readLag'> & Partial<Pick<SignalReaders, 'watchLag'>>;

export function kafkaLagName({ group }: KafkaLagSpec): string {
  return `kafkaLag ${group}`;
}

/** Turns the lag of one consumer group into a desired number of replicas, and measures the group's throughput. */
export class KafkaLagSignal implements SignalSource {
  readonly #spec: KafkaLagSpec;
  readonly #readers: LagReaders;
  readonly #clock: Clock;
  readonly #watch: GroupWatch;
  #known: number | undefined;
  #seen: (CommittedPace & { topics: string }) | undefined;

  constructor(spec: KafkaLagSpec, readers: LagReaders, clock: Clock, earlier: EarlierWatch = {}) {
    this.#spec = spec;
    this.#readers = readers;
    this.#clock = clock;
    this.#watch = new GroupWatch(earlier);
    this.#known = earlier.handledPerSecond;
  }

  async read(replicas: Replicas): Promise<Reading> {
    const isStopped = replicas.set === 0;
    const found = await this.#readers.readLag({ ...this.#spec, isStopped, watch: this.#watch });
    const about = { signal: kafkaLagName(this.#spec), memory: this.#watch.memory };
    if (found.state === 'unreadable') return { ...about, ...found };
    const { records, partitions } = backlogOf(found.lag);
    const handled = found.lag.reduce((sum, { committed }) => sum + committed, 0);
    const pace = this.#observePace(found.lag, { written: handled + records, handled, partitions }, replicas.ready);
    const { threshold } = this.#spec;
    const isNegligible = threshold !== undefined && records <= threshold;
    const backlog = { records: isNegligible ? 0 : records, partitions };
    const desired = desiredReplicas(backlog, pace, { goal: this.#spec, current: replicas.set });
    // Without a committed offset in any partition, no lag could ever scale the group up from zero, so it keeps a
    // replica.
    const wanted = partitions === 0 ? 1 : isNegligible && isStopped ? 0 : desired.replicas;
    return { ...about, state: 'read', ...desired, value: records, replicas: wanted, handled };
  }

  watch(moved: () => void): CancelWatch | undefined {
    const standstill = this.#watch.standstill(this.#clock.elapsed());
    return standstill && this.#readers.watchLag?.({ group: this.#spec.group, standstill, moved });
  }

  #observePace(lag: GroupLag[], sums: Record<'written' | 'handled' | 'partitions', number>, replicas: number): Pace {
    const topics = [...new Set(lag.map(({ topic }) => topic))].join();
    // If the set of topics has changed, the summed offsets cannot be compared with the last sample.
    const comparable = this.#seen?.topics === topics ? this.#seen : undefined;
    const offsets = lag.map(({ committed }) => committed);
    const position = { at: this.#clock.elapsed(), ...sums, replicas, offsets };
    this.#seen = { ...observeCommits(comparable, position, this.#known), topics };
    this.#known = this.#seen.pace.perReplica;
    return this.#seen.pace;
  }
}
