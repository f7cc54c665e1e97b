import type { Clock } from '@tradewind/chassis/clock.ts';
import type { EventStore, Timer } from '@tradewind/event-store/port.ts';
import { loadEach } from '@tradewind/event-store/stream-pages.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { attributionOf } from '@tradewind/messages/principal.ts';
import { endedByHand } from '../domain/events.ts';
import type { SagaState } from '../domain/state.ts';
import { Journal } from '../journal.ts';
import { qualifiedName } from '../needs.ts';
import type { Sagas } from '../runtime/sagas.ts';
import { timeoutLevels } from '../runtime/timeouts.ts';
import { countNeeds, isNudge, findTimer, readFirstTimers, type TimerData } from '../timer.ts';
import { matches } from './filter.ts';
import { summarise, traceOf, type Moment } from './history.ts';
import { readByIds, readNewest, type ListCursor } from './pages.ts';
import { progressOf } from './progress.ts';
import {
  openStates,
  type InterventionResult,
  type SagaFilter,
  type SagaList,
  type SagaStory,
  type SagaSummary,
} from './schemas.ts';
import { kindOfWait, mendableOf, needOf, waitingAt, waitsOf, type SeenTimer } from './waits.ts';

/** The most open sagas that are read for one response. They are found by their timers, since each has one. */
const MAX_OPEN = 10_000;
/** The most streams that are read for one response, or fewer on a slow store. Ended sagas have no index. */
const MAX_READ = 5_000;
export const MAX_READING_MS = 2_000;
/** The number of streams loaded at a time, so that the store's other work goes on in between. */
const BATCH_SIZE = 100;

export interface SagaQuery extends SagaFilter {
  state: SagaSummary['state'] | 'open' | 'all';
  needsOperator?: 'true' | undefined;
  limit: number;
  /** The last saga of the previous page. */
  after?: ListCursor | undefined;
  countEnded: boolean;
  order?: 'newest' | undefined;
  withinMs?: number | undefined;
}

interface OpenSaga extends ListCursor {
  state: (typeof openStates)[number];
  step: string;
  timer: SeenTimer;
}

/** A saga as it was read from the store. */
export interface Found {
  summary: SagaSummary;
  state: SagaState;
}

interface Page {
  sagas: SagaSummary[];
  next?: ListCursor | undefined;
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
    const { timers, areAll } = await readFirstTimers(this.#store, Number.MAX_SAFE_INTEGER, MAX_OPEN);
    const open = this.#openAmong(timers);
    const isOpen = query.state === 'open' || openStates.some((state) => state === query.state);
    return {
      name: definition.title,
      service: definition.contract.service,
      group: qualifiedName(definition),
      idField: definition.id,
      stepTimeoutMs: this.#sagas.parts.settings.stepTimeoutMs,
      counts: { running: 0, completing: 0, compensating: 0, 'compensation-failed': 0, ...countBy(open, 'state') },
      needOperator: open.filter(isMarked).length,
      atSteps: countBy(open, 'step'),
      waiting: waitingAt(open, definition.steps),
      timedOut: await this.#listTimedOut(),
      complete: areAll,
      ...(query.countEnded && { ended: await this.#countEnded(query) }),
      ...(await (isOpen ? this.#listOpen(open, query) : this.#listAny(open, query))),
    };
  }

  async story(id: string): Promise<SagaStory | undefined> {
    const [loaded] = await this.#store.load([{ stream: this.#prefix + id }]);
    const history = this.#toHistory(loaded?.events ?? []);
    const found = this.#toFound(id, history, await this.#timerOf(id));
    if (!found) return undefined;
    const mendable = mendableOf(found.state, this.#sagas.definition.steps);
    const byHand = history.flatMap((each) => (each.byHand ? { ...each.byHand, at: each.envelope.time } : []));
    return {
      name: this.#sagas.definition.title,
      group: qualifiedName(this.#sagas.definition),
      ...found.summary,
      input: this.#sagas.inputOf(found.state),
      progress: progressOf(history),
      ...(mendable.length > 0 && { mendable }),
      ...(byHand.length > 0 && { byHand }),
      events: history.map(({ envelope, name }, index) => {
        const { id: eventId, time, type, data } = envelope;
        return {
          version: index + 1,
          id: eventId,
          time,
          type,
          name,
          ...attributionOf(envelope),
          data,
          ...traceOf(envelope),
        };
      }),
    };
  }

  /** Reads those of these sagas that exist and match a filter. */
  async findByIds(ids: string[], filter: SagaFilter): Promise<Found[]> {
    return (await this.#read([...new Set(ids)])).filter(({ summary }) => matches(summary, filter, this.#clock.now()));
  }

  /**
   * Reads a page of the open sagas of a state that match a filter. It follows the ids of their timers, so it reaches
   * any number of sagas, and each once although they change meanwhile.
   */
  async findOpen(
    state: OpenSaga['state'],
    filter: SagaFilter,
    after: ListCursor | undefined,
  ): Promise<{ found: Found[]; next?: ListCursor } & Pick<InterventionResult, 'progress'>> {
    const isSpent = this.#startBudget();
    const found: Found[] = [];
    let [id, searched] = [after?.id ?? '', 0];
    for (let read = 0; found.length < BATCH_SIZE && !isSpent(read); read += BATCH_SIZE) {
      const timers = await this.#store.listTimers(id, BATCH_SIZE);
      const open = this.#openAmong(timers).filter((each) => each.state === state);
      const sagas = await this.#read(
        open.map((each) => each.id),
        open,
      );
      found.push(...sagas.filter(({ summary }) => this.#isWanted(summary, { ...filter, state })));
      if (timers.length < BATCH_SIZE) return { found };
      id = timers.at(-1)?.id ?? id;
      searched += this.#openAmong(timers).length;
    }
    return { found, next: { id, since: 0 }, progress: { searched, ...(!after && { of: await this.#countOpen() }) } };
  }

  async #listTimedOut(): Promise<SagaList['timedOut']> {
    const { name, steps } = this.#sagas.definition;
    const { data } = await timeoutLevels.read(this.#store, name);
    return Object.entries(data).map(([step, { sagas, lastAt }]) => {
      return { step, for: kindOfWait(steps.get(step)).for, sagas, lastAt: new Date(lastAt).toISOString() };
    });
  }

  async #countOpen(): Promise<number> {
    const own = (await countNeeds(this.#store)).filter(({ saga }) => saga === this.#sagas.definition.name);
    return own.reduce((sum, { sagas }) => sum + sagas, 0);
  }

  async #timerOf(id: string): Promise<SeenTimer | undefined> {
    const timer = await findTimer(this.#store, this.#sagas.definition, id);
    return timer && this.#dataOf(timer);
  }

  #openAmong(timers: Timer[]): OpenSaga[] {
    return timers.filter((timer) => this.#sagas.owns(timer) && !isNudge(timer)).map((timer) => this.#toOpenSaga(timer));
  }

  #dataOf({ dueAt, data }: Timer): SeenTimer {
    const { needsOperatorMs = Infinity } = this.#sagas.parts.settings;
    return { ...(data as TimerData), isLate: this.#clock.now() - dueAt >= needsOperatorMs };
  }

  #toOpenSaga(stored: Timer): OpenSaga {
    const [{ id: timerId, dueAt }, timer] = [stored, this.#dataOf(stored)];
    const { id = timerId, parked, awaited, since = dueAt } = timer;
    if (parked) return { id, state: 'compensation-failed', step: parked.step, since: parked.since, timer };
    const step = awaited?.[0]?.step ?? '';
    return { id, state: this.#stateAt(step), step, since, timer };
  }

  #stateAt(name: string): OpenSaga['state'] {
    const step = this.#sagas.definition.steps.get(name);
    if (step?.undoes !== undefined) return 'compensating';
    return step?.afterwards ? 'completing' : 'running';
  }

  #isWanted(
    saga: SagaSummary,
    { state, needsOperator, ...filter }: Pick<SagaQuery, 'state' | 'needsOperator'> & SagaFilter,
  ): boolean {
    if (needsOperator && !saga.needsOperator) return false;
    const hasState = state === 'all' || (state === 'open' ? saga.steps.length > 0 : saga.state === state);
    return hasState && matches(saga, filter, this.#clock.now());
  }

  async #listOpen(open: OpenSaga[], query: SagaQuery): Promise<Page> {
    const { state, limit, after } = query;
    const compare = query.order === 'newest' ? (a: ListCursor, b: ListCursor) => byAge(b, a) : byAge;
    const wanted = (query.needsOperator ? open.filter(isMarked) : open)
      .filter((each) => (state === 'open' || each.state === state) && (!after || compare(each, after) > 0))
      .sort(compare);
    const isSpent = this.#startBudget(query);
    const sagas: SagaSummary[] = [];
    let read = 0;
    while (read < wanted.length && sagas.length < limit && !isSpent(read)) {
      const batch = wanted.slice(read, read + (read === 0 ? limit : BATCH_SIZE));
      const ids = batch.map(({ id }) => id);
      // A saga may have moved on since its timer was read.
      const found = (await this.#read(ids, batch)).filter(({ summary }) => this.#isWanted(summary, query));
      sagas.push(...found.slice(0, limit - sagas.length).map(({ summary }) => summary));
      read += sagas.length < limit ? ids.length : ids.findIndex((id) => id === sagas.at(-1)?.id) + 1;
    }
    return { sagas, next: read < wanted.length ? wanted[read - 1] : undefined };
  }

  async #listAny(open: OpenSaga[], query: SagaQuery): Promise<Page> {
    const { limit } = query;
    const sagas: SagaSummary[] = [];
    if (limit === 0) return { sagas };
    const next = await this.#scan(query, open, (saga) => {
      if (!this.#isWanted(saga, query)) return true;
      if (sagas.length === limit) return false;
      sagas.push(saga);
      return true;
    });
    return { sagas, next };
  }

  async #countEnded({ withinMs }: SagaQuery): Promise<NonNullable<SagaList['ended']>> {
    const ended = { confirmed: 0, cancelled: 0 };
    const next = await this.#scan({ withinMs }, [], ({ state }) => {
      if (state === 'confirmed' || state === 'cancelled') ended[state] += 1;
      return true;
    });
    return { ...ended, complete: next === undefined };
  }

  /**
   * Passes sagas to `take` in the order of the query, until `take` returns false or one response's limits on streams
   * and time are reached.
   * @returns the last saga that was taken, unless none is left after it.
   */
  async #scan(
    query: Pick<SagaQuery, 'after' | 'order' | 'withinMs'>,
    open: OpenSaga[],
    take: (saga: SagaSummary) => boolean,
  ): Promise<ListCursor | undefined> {
    const isSpent = this.#startBudget(query);
    const readPage = query.order === 'newest' ? readNewest : readByIds;
    let last = query.after;
    for (let read = 0; ; read += BATCH_SIZE) {
      const { places, next } = await readPage(this.#store, this.#prefix, last, BATCH_SIZE);
      if (places.length === 0 && !next) return undefined;
      if (isSpent(read)) return last;
      const ids = places.map(({ id }) => id);
      for (const { summary: saga } of await this.#read(ids, open)) {
        if (!take(saga)) return last;
        last = places[ids.indexOf(saga.id)];
      }
      if (!next) return undefined;
      last = next;
    }
  }

  /** Returns a function that says whether a response has read as many streams, or for as long, as it may. */
  #startBudget({ withinMs = MAX_READING_MS }: Pick<SagaQuery, 'withinMs'> = {}): (read: number) => boolean {
    const until = this.#clock.elapsed() + withinMs;
    return (read) => read >= MAX_READ || (read > 0 && this.#clock.elapsed() >= until);
  }

  /** @param open the sagas whose timers are known. */
  async #read(ids: string[], open: OpenSaga[] = []): Promise<Found[]> {
    const timers = new Map(open.map(({ id, timer }) => [id, timer]));
    const found: Found[] = [];
    for await (const { stream, events } of loadEach(
      this.#store,
      ids.map((id) => this.#prefix + id),
    )) {
      const id = stream.slice(this.#prefix.length);
      const each = this.#toFound(id, this.#toHistory(events), timers.get(id));
      if (each) found.push(each);
    }
    return found;
  }

  #toFound(id: string, history: Moment[], timer: SeenTimer | undefined): Found | undefined {
    const [summary, state] = [summarise(id, history), history.at(-1)?.after];
    if (!summary || !state) return undefined;
    const { definition, parts } = this.#sagas;
    const waits = waitsOf(state, definition.steps, timer, (saga, pending) => parts.commands.idsOf(id, saga, pending));
    const needsOperator = needOf(state, summary, timer);
    return {
      summary: { ...summary, ...(waits.length > 0 && { waits }), ...(needsOperator && { needsOperator }) },
      state,
    };
  }

  #toHistory(events: Envelope[]): Moment[] {
    let after: SagaState = this.#journal.initial;
    return events.map((envelope) => {
      const entry = this.#journal.decode(envelope);
      after = this.#journal.evolve(after, entry);
      const event = this.#journal.read(entry);
      return { envelope, name: entry.event.type, after, byHand: event && endedByHand(event) };
    });
  }
}

/** Whether a saga's timer says that the saga needs an operator. */
function isMarked({ timer }: OpenSaga): boolean {
  return (timer.parked ?? timer.overdue) !== undefined || timer.isLate === true;
}

function byAge(a: ListCursor, b: ListCursor): number {
  return a.since - b.since || Number(a.id > b.id) - Number(a.id < b.id);
}

function countBy(sagas: OpenSaga[], field: 'state' | 'step'): Record<string, number> {
  const counts = new Map<string, number>();
  for (const { [field]: value } of sagas) counts.set(value, (counts.get(value) ?? 0) + 1);
  return Object.fromEntries(counts);
}
