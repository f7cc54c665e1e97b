import type { Share } from '@tradewind/chassis/share.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { isView } from '@tradewind/core/views/declared-view.ts';
import { partitionName } from '@tradewind/core/views/store/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Checkpoint } from './continuing/checkpoint.ts';
import type { LedgerSources } from './sources.ts';

const TOLD_EVERY = 1_000;

export type OnProgress = (doing: string, share: Share) => void;

/** Tells what a check is doing, and how many of its events and records it has read. */
export class ReadingProgress {
  readonly #tell: OnProgress | undefined;
  #doing = '';
  #done = 0;
  #of = 0;

  constructor(tell: OnProgress | undefined) {
    this.#tell = tell;
  }

  /** Estimates the whole by the ends of the log: an event is read in its store, in the log, and again for each view. */
  async estimate({ services }: System, log: LedgerSources['log'], last: Checkpoint | undefined): Promise<void> {
    if (!this.#tell) return;
    const own = services.flatMap(({ name, needs }) => (needs.store ? topicOf(name) : []));
    const folded = services.flatMap(({ parts }) => parts.filter(isView)).flatMap(({ fold }) => fold.topics);
    for (const topic of [...own, ...own, ...folded.filter((each) => own.includes(each))])
      for (const ends of await log.ends(topic))
        this.#of += ends.next - Math.max(ends.first, (last?.log[partitionName({ topic, ...ends })]?.offset ?? -1) + 1);
  }

  readonly begin = (doing: string): void => {
    this.#doing = doing;
    this.#tell?.(doing, { done: this.#done, of: Math.max(this.#done, this.#of) });
  };

  readonly count = (): void => {
    if ((this.#done += 1) % TOLD_EVERY === 0) this.begin(this.#doing);
  };

  readonly on = { event: this.count, record: this.count };
}
