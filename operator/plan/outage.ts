import type { Reading } from './plan.ts';

/** After a server is back, the present pods have this long to reconnect and to work off what has piled up. */
const CATCH_UP_MS = 30_000;
/** A signal that was unreadable for a shorter time has only missed an answer. */
const BROKER_AWAY_MS = 3_000;
const OF_BROKER = /^(kafkaLag|queueDepth) /;

/** Remembers when a service's servers were away, since more pods would not shorten the backlog that follows from that. */
export class Outages {
  #databaseAwayAt = -Infinity;
  readonly #brokers = new Map<string, { unreadableSince: number | undefined; awayAt: number }>();

  /** @param now milliseconds by a monotonic clock */
  observe(readings: readonly Reading[], isDatabaseAway: boolean, now: number): void {
    if (isDatabaseAway) this.#databaseAwayAt = now;
    for (const { signal, state } of readings.filter((each) => OF_BROKER.test(each.signal))) {
      const known = this.#brokers.get(signal);
      // A signal that was never read says nothing of its broker: its queue or group may not exist yet.
      if (!known && state === 'unreadable') continue;
      const { unreadableSince = now, awayAt = -Infinity } = known ?? {};
      this.#brokers.set(signal, {
        unreadableSince: state === 'unreadable' ? unreadableSince : undefined,
        awayAt: now - unreadableSince >= BROKER_AWAY_MS ? now : awayAt,
      });
    }
  }

  /** Caps at the current size each reading that an outage explains. The other readings are returned as they are. */
  limit(readings: readonly Reading[], current: number, now: number): Reading[] {
    const replicas = Math.max(current, 1);
    return readings.map((each) => {
      const awayAt = Math.max(this.#databaseAwayAt, this.#brokers.get(each.signal)?.awayAt ?? -Infinity);
      const isHeld = each.state === 'read' && each.replicas > replicas && now - awayAt < CATCH_UP_MS;
      return isHeld ? { ...each, replicas } : each;
    });
  }
}
