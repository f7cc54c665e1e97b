import type { Clock } from '@tradewind/chassis/clock.ts';
import type { EventStore, Timer } from '@tradewind/event-store/port.ts';
import { formatPrincipal } from '@tradewind/messages/principal.ts';
import type { SagaState } from '../domain/state.ts';
import { Journal } from '../journal.ts';
import type { Sagas } from '../runtime/sagas.ts';
import type { TimerData } from '../runtime/timer.ts';
import { progressOf, summarise, traceOf, type Moment } from './history.ts';
import { openStates, type SagaList, type SagaStory, type SagaSummary } from './schemas.ts';

/** The most open sagas that are read for one response. They are found by their timers, since each has one. */
const MAX_OPEN = 10_000;
/** The most streams that are read for one response, or fewer on a slow store. Ended sagas have no index. */
const MAX_READ = 5_000;
const MAX_READING_MS = 2_000;
/** The number of streams loaded at a time, so that the store's other work goes on in between. */
const BATCH_SIZE = 100;

export interface SagaQuery {
  state: SagaSummary['state'] | 'open' | 'all';
  limit: number;
  /** The last saga of the previous page. */
  after?: Place | undefined;
  countEnded: boolean;
}

/** A position in a list of sagas. Open sagas are ordered by `since` and id, all others by id. */
export interface Place {
  id: string;
  since: number;
}

interface OpenSaga extends Place {
  state: (typeof openStates)[number];
  step: string;
}

interface Page {
  sagas: SagaSummary[];
  next?: Place | undefined;
}

/** Reads the sagas of one kind from their store, for the routes by which people inspect them. */
export class SagaInspector {
  readonly #sagas: Sagas;
  readonly #store: EventStore;
  readonly #clock: Clock;
  readonly #journal: Journal;
  readonly #prefix: string;

  constructor(sagas: Sagas, store: EventStore, clock: Clock) {
    this.#sagas = sagas;
    this.#store = store;
    this.#clock = clock;
    this.#journal = new Journal(sagas.definition);
    this.#prefix = `${sagas.definition.name}-`;
  }

  async list(query: SagaQuery): Promise<Omit<SagaList, 'nextCursor'> & Page> {
    const { definition } = this.#sagas;
    const timers = await this.#store.dueTimers(Number.MAX_SAFE_INTEGER, MAX_OPEN);
    const open = timers.filter((timer) => this.#sagas.owns(timer)).map((timer) => this.#toOpenSaga(timer));
    const isOpen = query.state === 'open' || openStates.some((state) => state === query.state);
    return {
      name: definition.title,
      service: definition.contract.service,
      idField: definition.id,
      counts: { running: 0, completing: 0, compensating: 0, 'compensation-failed': 0, ...countBy(open, 'state') },
      atSteps: countBy(open, 'step'),
      complete: timers.length < MAX_OPEN,
      ...(query.countEnded && { ended: await this.#countEnded() }),
      ...(await (isOpen ? this.#listOpen(open, query) : this.#listById(query))),
    };
  }

  async story(id: string): Promise<SagaStory | undefined> {
    const [history = []] = await this.#historiesOf([id]);
    const [summary, last] = [summarise(id, history), history.at(-1)];
    if (!summary || !last) return undefined;
    return {
      name: this.#sagas.definition.title,
      ...summary,
      input: this.#sagas.inputOf(last.after),
      progress: progressOf(history),
      events: history.map(({ envelope, name }, index) => {
        const { id: eventId, time, type, data } = envelope;
        return {
          version: index + 1,
          id: eventId,
          time,
          type,
          name,
          by: formatPrincipal(envelope),
          data,
          ...traceOf(envelope),
        };
      }),
    };
  }

  #toOpenSaga({ id: timerId, dueAt, data }: Timer): OpenSaga {
    const { id = timerId, parked, awaited, since = dueAt } = data as TimerData;
    if (parked) return { id, state: 'compensation-failed', step: parked.step, since: parked.since };
    const step = awaited?.[0]?.step ?? '';
    return { id, state: this.#stateAt(step), step, since };
  }

  #stateAt(name: string): OpenSaga['state'] {
    const step = this.#sagas.definition.steps.get(name);
    if (step?.kind === 'command' && step.undoes !== undefined) return 'compensating';
    return step?.afterwards ? 'completing' : 'running';
  }

  async #listOpen(open: OpenSaga[], { state, limit, after }: SagaQuery): Promise<Page> {
    const wanted = open
      .filter((each) => (state === 'open' || each.state === state) && (!after || compare(each, after) > 0))
      .sort(compare);
    const page = wanted.slice(0, limit);
    const sagas = await this.#summariesOf(page.map(({ id }) => id));
    // A saga may have moved on since its timer was read.
    const isWanted = (each: SagaSummary) => (state === 'open' ? each.steps.length > 0 : each.state === state);
    return { sagas: sagas.filter(isWanted), next: wanted.length > limit ? page.at(-1) : undefined };
  }

  async #listById({ state, limit, after }: SagaQuery): Promise<Page> {
    const sagas: SagaSummary[] = [];
    if (limit === 0) return { sagas };
    const next = await this.#scan(after?.id ?? '', (saga) => {
      if (state !== 'all' && saga.state !== state) return true;
      if (sagas.length === limit) return false;
      sagas.push(saga);
      return true;
    });
    return { sagas, next };
  }

  async #countEnded(): Promise<NonNullable<SagaList['ended']>> {
    const ended = { confirmed: 0, cancelled: 0 };
    const next = await this.#scan('', ({ state }) => {
      if (state === 'confirmed' || state === 'cancelled') ended[state] += 1;
      return true;
    });
    return { ...ended, complete: next === undefined };
  }

  /**
   * Passes sagas to `take` in the order of their ids, until `take` returns false or one response's limits on streams
   * and time are reached.
   * @returns the last saga that was taken, unless none is left after it.
   */
  async #scan(afterId: string, take: (saga: SagaSummary) => boolean): Promise<Place | undefined> {
    const until = this.#clock.elapsed() + MAX_READING_MS;
    let id = afterId;
    for (let read = 0; ; read += BATCH_SIZE) {
      const streams = await this.#store.listStreams(this.#prefix, this.#prefix + id, BATCH_SIZE);
      const ids = streams.map(({ stream }) => stream.slice(this.#prefix.length));
      if (ids.length === 0) return undefined;
      if (read >= MAX_READ || (read > 0 && this.#clock.elapsed() >= until)) return { id, since: 0 };
      for (const saga of await this.#summariesOf(ids)) {
        if (!take(saga)) return { id, since: 0 };
        id = saga.id;
      }
      id = ids.at(-1) ?? id;
    }
  }

  async #summariesOf(ids: string[]): Promise<SagaSummary[]> {
    const histories = await this.#historiesOf(ids);
    return ids.flatMap((id, index) => summarise(id, histories[index] ?? []) ?? []);
  }

  async #historiesOf(ids: string[]): Promise<Moment[][]> {
    if (ids.length === 0) return [];
    const loaded = await this.#store.load(ids.map((id) => ({ stream: this.#prefix + id })));
    return loaded.map(({ events }) => {
      let after: SagaState = this.#journal.initial;
      return events.map((envelope) => {
        const entry = this.#journal.decode(envelope);
        after = this.#journal.evolve(after, entry);
        return { envelope, name: entry.event.type, after };
      });
    });
  }
}

function compare(a: Place, b: Place): number {
  return a.since - b.since || Number(a.id > b.id) - Number(a.id < b.id);
}

function countBy(sagas: OpenSaga[], field: 'state' | 'step'): Record<string, number> {
  const counts = new Map<string, number>();
  for (const { [field]: value } of sagas) counts.set(value, (counts.get(value) ?? 0) + 1);
  return Object.fromEntries(counts);
}
