import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { EventFacts } from '@tradewind/declaration/handled-events.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { AuditContext, AuditRun, Finding, Handlers } from './audit.ts';
import { Breaches } from './breaches.ts';
import { findNonJson } from './json.ts';
import { slower, type SagaProgress } from './saga-progress.ts';
import type { StateTable } from './states.ts';

type Handle = (state: unknown, data: unknown, event: EventFacts & { key: string }) => unknown;

/** An invariant as it was declared, without its types. */
export interface KeyedFold extends Pick<Finding, 'name' | 'says' | 'of'> {
  /** The invariant's description for error messages. */
  subject: string;
  key: string | ((data: unknown, event: EventFacts) => unknown);
  initial: unknown;
  handled: { event: EventType; handle: Handle }[];
  holds(state: unknown): unknown;
  settled?(state: unknown): boolean;
  always: boolean;
}

/** A key's folded state, or the first problem that stopped its fold. */
type Entry = { state: unknown } | { problem: string };

/** This many initial states are checked for being JSON, so that the mistake shows long before a state is spilled. */
const STATES_CHECKED = 200;
const MAX_DETAIL = 300;

/** Folds and judges the keys of one invariant in one check. */
export class KeyedRun implements AuditRun {
  readonly #fold: KeyedFold;
  readonly #context: AuditContext;
  readonly #initial: string;
  readonly #entries: StateTable<Entry>;
  /**
   * All pairs of a key and a correlation id of its events. A key may have any number of correlation ids, so they are
   * kept outside the key's entry.
   */
  readonly #correlations: StateTable<[key: string, id: string]>;
  readonly #breaches = new Breaches();
  #checked = 0;

  readonly on: Handlers = {
    event: ({ service, envelope, event }) => {
      const found = this.#fold.handled.find(
        (each) => each.event.type === event?.type && each.event.service === service,
      );
      if (!found || !event) return;
      const { subject: stream, time, correlationid: id } = envelope;
      const facts = { service, type: event.type, stream, time };
      for (const key of this.#keysOf(event.data, facts)) {
        this.#apply(found.handle, event.data, { ...facts, key });
        if (!this.#fold.always && id !== key) this.#correlations.set(`${id.length} ${id}${key}`, [key, id]);
      }
    },
  };

  constructor(fold: KeyedFold, context: AuditContext) {
    this.#fold = fold;
    this.#context = context;
    this.#initial = JSON.stringify(fold.initial);
    this.#entries = context.table();
    this.#correlations = context.table();
  }

  findings(): Finding[] {
    const { name, says, of, always } = this.#fold;
    const unsettled = this.#findUnsettled();
    const counts = { ended: 0, waiting: 0, 'in-flight': 0 };
    for (const [key, entry] of this.#entries.entries()) {
      const progress = always ? 'ended' : slower(unsettled.get(key), this.#context.sagaProgress(key));
      counts[progress === 'ended' ? this.#judge(key, entry) : progress] += 1;
    }
    const { ended: judged, waiting, 'in-flight': inFlight } = counts;
    return [
      { name, says, kind: always ? 'always' : 'settled', judged, of, inFlight, waiting, breaches: this.#breaches },
    ];
  }

  #keysOf(data: unknown, facts: EventFacts): Iterable<string> {
    const { key } = this.#fold;
    try {
      const chosen = typeof key === 'string' ? [(data as Record<string, unknown>)[key]] : (key(data, facts) ?? []);
      return new Set([chosen].flat().map(toKey));
    } catch (error) {
      this.#breaches.add(facts.stream, `the key of ${facts.type} failed: ${errorMessage(error)}`);
      return [];
    }
  }

  #apply(handle: Handle, data: unknown, facts: EventFacts & { key: string }): void {
    const before = this.#entries.get(facts.key) ?? { state: JSON.parse(this.#initial) as unknown };
    if ('problem' in before) return;
    let state: unknown;
    try {
      state = handle(before.state, data, facts);
    } catch (error) {
      return this.#entries.set(facts.key, { problem: `the handler of ${facts.type} failed: ${errorMessage(error)}` });
    }
    const found = (this.#checked += 1) <= STATES_CHECKED || state === undefined ? findNonJson(state) : undefined;
    if (found)
      refuseDeclaration(`${this.#fold.subject} must return a state that is JSON on ${facts.type}, without ${found}`);
    const problem = this.#fold.always ? this.#findProblem(state) : undefined;
    this.#entries.set(facts.key, problem === undefined ? { state } : { problem });
  }

  /** Returns the keys that have an event of a saga which has not ended. */
  #findUnsettled(): StateTable<SagaProgress> {
    const unsettled = this.#context.table<SagaProgress>();
    for (const [, [key, id]] of this.#correlations.entries()) {
      const progress = this.#context.sagaProgress(id) ?? 'ended';
      if (progress !== 'ended') unsettled.set(key, slower(unsettled.get(key), progress));
    }
    return unsettled;
  }

  #judge(key: string, entry: Entry): SagaProgress {
    try {
      if ('state' in entry && this.#fold.settled && !this.#fold.settled(entry.state)) return 'in-flight';
      const problem = 'state' in entry ? this.#findProblem(entry.state) : entry.problem;
      if (problem !== undefined) this.#breaches.add(key, problem);
    } catch (error) {
      this.#breaches.add(key, `"settled" failed: ${errorMessage(error)}`);
    }
    return 'ended';
  }

  #findProblem(state: unknown): string | undefined {
    try {
      const verdict = this.#fold.holds(state);
      if (verdict === true) return undefined;
      return verdict && typeof verdict === 'string'
        ? verdict
        : `its state is ${JSON.stringify(state)}`.slice(0, MAX_DETAIL);
    } catch (error) {
      return `"holds" failed: ${errorMessage(error)}`;
    }
  }
}

function toKey(value: unknown): string {
  if (typeof value === 'string' || typeof value === 'number') return String(value);
  throw new TypeError('a key must be text or a number');
}
