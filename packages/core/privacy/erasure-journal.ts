import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { encode } from '@tradewind/messages/codec.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { z } from 'zod';
import type { Erasure } from './keys/port.ts';

export const erasureSchema = z.object({ subject: z.string(), by: z.string(), at: z.iso.datetime() });

export const { SubjectErased } = contract('engine', {
  events: {
    SubjectErased: {
      schema: erasureSchema,
      summary: "A person's key is destroyed. Whoever keeps a copy of that person's data must erase it.",
    },
  },
});

/** The stream of a service's erasures. No aggregate or saga can have a colon in its name. */
const STREAM = 'personal-data:erasures';
const EVENTS_AT_ONCE = 500;

/**
 * Records erasures as events of a service. So the service's database and the log remember them too, and an older copy
 * of the key store cannot undo one.
 */
export class ErasureJournal {
  readonly #store: EventStore;
  readonly #service: string;
  readonly #runtime: Pick<ServiceRuntime, 'clock' | 'random'>;
  #recorded: Erasure[] = [];
  #epoch: number | undefined;

  constructor(store: EventStore, service: string, runtime: Pick<ServiceRuntime, 'clock' | 'random'>) {
    this.#store = store;
    this.#service = service;
    this.#runtime = runtime;
  }

  /** Returns all recorded erasures: the same list as last time, unless they have changed. */
  async read(): Promise<Erasure[]> {
    const [news = { version: 0, events: [] }] = await this.#store.load([
      { stream: STREAM, after: this.#recorded.length },
    ]);
    if (news.version === this.#recorded.length) return this.#recorded;
    // A restored database may have other erasures at the versions that were read.
    const epoch = this.#store.epoch?.();
    const follows = epoch === this.#epoch && news.events.length > 0;
    const [read] = follows ? [news] : await this.#store.load([{ stream: STREAM }]);
    const erasures = read?.events.map(({ data }) => data as Erasure) ?? [];
    this.#epoch = epoch;
    return (this.#recorded = follows ? this.#recorded.concat(erasures) : erasures);
  }

  /** Records erasures after those that `read` has returned. @throws as `EventStore.append` */
  async record(erasures: Erasure[]): Promise<void> {
    const { clock, random } = this.#runtime;
    const known = this.#recorded.length;
    for (let at = 0; at < erasures.length; at += EVENTS_AT_ONCE) {
      const events = erasures.slice(at, at + EVENTS_AT_ONCE).map((erasure) => {
        const id = random.id();
        const stamp = { id, source: sourceOf(this.#service), partitionkey: STREAM, now: clock.now() };
        return encode(SubjectErased.definition, erasure, { ...stamp, correlationid: STREAM, causationid: id });
      });
      await this.#store.append([{ stream: STREAM, expected: known + at, events }]);
    }
  }
}
