import { partitionName, type FetchResult } from '@tradewind/log/group/store.ts';
import type { LogRecord, Position } from '@tradewind/log/port.ts';

/** How a topic lags. `onHeld` is told of each publish, and calls `release` when its records reach their readers. */
type OnHeld = (positions: Position[], release: () => void) => void;

/** The topics whose records are in the log, but reach the consumer groups late. */
export class TopicLags {
  readonly #lagging = new Map<string, OnHeld>();
  /** The records that are still on their way, as `TOPIC/PARTITION@OFFSET`. */
  readonly #held = new Set<string>();

  get holdsAny(): boolean {
    return this.#held.size > 0;
  }

  /** @returns the function that ends the lag for further records */
  begin(topic: string, onHeld: OnHeld): () => void {
    this.#lagging.set(topic, onHeld);
    return () => {
      if (this.#lagging.get(topic) === onHeld) this.#lagging.delete(topic);
    };
  }

  notePublished(topic: string, positions: Position[]): void {
    const onHeld = this.#lagging.get(topic);
    if (!onHeld) return;
    const places = positions.map((position) => placeOf({ topic, ...position }));
    for (const place of places) this.#held.add(place);
    onHeld(positions, () => places.forEach((place) => this.#held.delete(place)));
  }

  /** Cuts a fetch off before its first record that is still on its way. */
  withoutHeld(fetched: FetchResult): FetchResult {
    const first = fetched.records.findIndex((record) => this.#held.has(placeOf(record)));
    return first < 0 ? fetched : { records: fetched.records.slice(0, first), more: false };
  }
}

function placeOf(record: Pick<LogRecord, 'topic' | 'partition' | 'offset'>): string {
  return `${partitionName(record)}@${record.offset}`;
}
