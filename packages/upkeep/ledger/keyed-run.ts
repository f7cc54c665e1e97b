import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { EventFacts } from '@tradewind/core/parts/handled-events.ts';
import { expiringOf, findExpiredIds, type Folds } from '@tradewind/core/retention/expires-with.ts';
import { expiryIn } from '@tradewind/core/retention/notice.ts';
import { outlivesEvents } from '@tradewind/core/retention/outlived.ts';
import { timesOf } from '@tradewind/core/retention/period.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { scopedText } from '@tradewind/messages/tenant.ts';
import type { AuditContext, AuditRun, Finding, Handlers } from './audit.ts';
import type { Breach } from './breaches.ts';
import { Correlations } from './correlations.ts';
import { noteExpired } from './expiry.ts';
import { hashOf } from './hash.ts';
import { findNonJson } from './json.ts';
import { slower, type SagaProgress } from './saga-progress.ts';
import type { KeptTable, StateTable } from './tables.ts';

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
  folds?: Folds;
}

interface Entry {
  /** The key's folded state. It is absent once a handler has failed. */
  state?: unknown;
  /** The first problem: the failure of a handler, or a breach of an invariant that must always hold. */
  problem?: string;
  /** A hash of the problem and the state after the key's latest event, if it has a problem then. */
  current?: number | undefined;
  /** The number of further problems since the first: different breaches, and events that could not be folded. */
  later?: number;
}

/** This many initial states are checked for being JSON, so that the mistake shows long before a state is spilled. */
const STATES_CHECKED = 200;
const MAX_DETAIL = 300;

/** Folds and judges the keys of one invariant in one check. */
export class KeyedRun implements AuditRun {
  readonly #fold: KeyedFold;
  readonly #context: AuditContext;
  readonly #initial: string;
  readonly #entries: KeptTable<Entry>;
  readonly #correlations: Correlations;
  /** The events whose key could not be worked out, by their id. */
  readonly #keyless: StateTable<Breach>;
  readonly #services: string[];
  /** The time of each key's newest event. Only an invariant over an external service needs it. */
  readonly #newest: StateTable<number> | undefined;
  /** The time of each key's oldest event, and under the empty key the horizon of the external services' retention. */
  readonly #oldest: StateTable<number> | undefined;
  #checked = 0;

  readonly on: Handlers = {
    event: ({ service, envelope, event }) => {
      const found = this.#fold.handled.find(
        (each) => each.event.type === event?.type && each.event.service === service,
      );
      if (!found || !event) return this.#notePartnersHorizon(service, envelope);
      const { subject: stream, time, correlationid: id } = envelope;
      const facts = { service, type: event.type, stream, time };
      for (const own of this.#keysOf(event.data, facts, envelope.id)) {
        const key = scopedText(envelope.tenant, own, this.#context.system.tenants !== undefined);
        this.#apply(key, found.handle, event.data, { ...facts, key: own });
        this.#noteTime(key, time);
        if (!this.#fold.always && id !== key) this.#correlations.add(id, key);
      }
    },
  };

  constructor(fold: KeyedFold, context: AuditContext) {
    this.#fold = fold;
    this.#context = context;
    this.#initial = JSON.stringify(fold.initial);
    this.#entries = context.keep('states');
    this.#correlations = new Correlations(context.keep('correlations'));
    this.#keyless = context.keep('keyless events');
    this.#services = fold.handled.map(({ event }) => event.service);
    const readsPartner = context.system.external?.some(({ service }) => this.#services.includes(service));
    this.#oldest = readsPartner ? context.keep('first times') : undefined;
    this.#newest = readsPartner && !fold.always ? context.keep('times') : undefined;
  }

  async findings(): Promise<Finding[]> {
    const { name, says, of, always } = this.#fold;
    const breaches = this.#context.breaches();
    for (const [, { subject, detail }] of this.#keyless.entries()) breaches.add(subject, detail);
    const unsettled = always ? undefined : this.#findUnsettled();
    const expired = await this.#findExpired();
    const sums = await this.#entries.review((entry, key) => {
      if (expired.get(key) ?? this.#predatesPartner(key)) return { counts: {}, open: false };
      const { progress, problem } = this.#judge(entry, unsettled?.get(key));
      if (problem !== undefined && this.#awaitsPartner(key)) return { counts: { 'in-flight': 1 }, open: true };
      if (problem !== undefined) breaches.add(key, problem, identityOf(entry, problem));
      return { counts: { [progress]: 1 }, open: progress !== 'ended' || problem !== undefined };
    });
    const { ended: judged = 0, waiting = 0, 'in-flight': inFlight = 0 } = sums;
    return [
      { name, says, kind: always ? 'always' : 'settled', judged, of, inFlight, waiting, breaches, ...this.#caveat() },
    ];
  }

  #caveat(): Pick<Finding, 'caveat'> {
    const { expiry, system } = this.#context;
    if (expiry?.hasBegun && outlivesEvents(this.#fold.folds, system.services))
      return { caveat: 'its keys outlive their events, so it may have judged them without those that have expired' };
    return this.#oldest?.get('')
      ? { caveat: 'it leaves out the keys of which an external service may have dropped events' }
      : {};
  }

  async #findExpired(): Promise<StateTable<true>> {
    const [{ expiry }, kinds, expired] = [this.#context, expiringOf(this.#fold.folds), this.#context.table<true>()];
    const seemsWrong = (entry: Entry) => {
      const { progress, problem } = this.#judge(entry, undefined);
      return progress !== 'ended' || problem !== undefined;
    };
    if (expiry && kinds.length > 0)
      await noteExpired(
        this.#entries,
        seemsWrong,
        (keys) => findExpiredIds(expiry.findTombstones, kinds, keys),
        expired,
      );
    return expired;
  }

  #notePartnersHorizon(service: string, envelope: Envelope): void {
    const notice = this.#oldest && expiryIn(envelope);
    if (notice && this.#context.system.external?.some((each) => each.service === service))
      this.#oldest?.set('', Math.max(this.#oldest.get('') ?? 0, notice.horizon.before + timesOf(undefined).youngMs));
  }

  /** Whether a key began so long ago that an external service may have dropped its events of that time. */
  #predatesPartner(key: string): boolean {
    return (this.#oldest?.get(key) ?? Infinity) < (this.#oldest?.get('') ?? 0);
  }

  #noteTime(key: string, time: string): void {
    this.#oldest?.set(key, Math.min(this.#oldest.get(key) ?? Infinity, Date.parse(time)));
    this.#newest?.set(key, Math.max(this.#newest.get(key) ?? 0, Date.parse(time)));
  }

  #awaitsPartner(key: string): boolean {
    const newest = this.#newest?.get(key);
    return newest !== undefined && !this.#context.haveCaughtUp(this.#services, newest);
  }

  #keysOf(data: unknown, facts: EventFacts, eventId: string): Iterable<string> {
    const { key } = this.#fold;
    try {
      const chosen = typeof key === 'string' ? [(data as Record<string, unknown>)[key]] : (key(data, facts) ?? []);
      return new Set([chosen].flat().map(toKey));
    } catch (error) {
      const detail = `the key of ${facts.type} failed: ${errorMessage(error)}`;
      this.#keyless.set(eventId, { subject: facts.stream, detail });
      return [];
    }
  }

  #apply(key: string, handle: Handle, data: unknown, facts: EventFacts & { key: string }): void {
    const before = this.#entries.get(key) ?? { state: JSON.parse(this.#initial) as unknown };
    if (before.state === undefined) return this.#entries.set(key, { ...before, later: (before.later ?? 0) + 1 });
    let state: unknown;
    try {
      state = handle(before.state, data, facts);
    } catch (error) {
      const failure = `the handler of ${facts.type} failed: ${errorMessage(error)}`;
      return this.#entries.set(key, nextEntry(before, undefined, failure));
    }
    const found = (this.#checked += 1) <= STATES_CHECKED || state === undefined ? findNonJson(state) : undefined;
    if (found)
      refuseDeclaration(`${this.#fold.subject} must return a state that is JSON on ${facts.type}, without ${found}`);
    this.#entries.set(key, nextEntry(before, state, this.#fold.always ? this.#findProblem(state) : undefined));
  }

  /**
   * Returns the keys that are the id of an unfinished saga, or have an event of such a saga. It marks them as changed,
   * so that this check reviews them.
   */
  #findUnsettled(): StateTable<SagaProgress> {
    const unsettled = this.#context.table<SagaProgress>();
    const note = (key: string, progress: SagaProgress): void => {
      const entry = this.#entries.get(key);
      if (!entry) return;
      this.#entries.set(key, entry);
      unsettled.set(key, slower(unsettled.get(key), progress));
    };
    for (const [id, progress] of this.#context.unsettledSagas()) {
      note(id, progress);
      for (const key of this.#correlations.keysOf(id)) note(key, progress);
    }
    return unsettled;
  }

  #judge(entry: Entry, unsettled: SagaProgress | undefined): { progress: SagaProgress; problem?: string | undefined } {
    if (unsettled) return { progress: unsettled };
    if (entry.problem !== undefined) return { progress: 'ended', problem: describe(entry) };
    try {
      if (this.#fold.settled && !this.#fold.settled(entry.state)) return { progress: 'in-flight' };
      return { progress: 'ended', problem: this.#findProblem(entry.state) };
    } catch (error) {
      return { progress: 'ended', problem: `"settled" failed: ${errorMessage(error)}` };
    }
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

/**
 * Returns a key's entry after an event. Folding continues after a breach, so that acknowledging the first breach does
 * not hide a later one.
 */
function nextEntry(before: Entry, state: unknown, problem: string | undefined): Entry {
  const current = problem === undefined ? undefined : hashOf([problem, state]);
  if (before.problem === undefined) return problem === undefined ? { state } : { state, problem, current };
  const isNew = current !== undefined && current !== before.current;
  return { state, problem: before.problem, current, later: (before.later ?? 0) + Number(isNew) };
}

/**
 * Returns the text that identifies a key's breach for acknowledgements. It covers the state or the number of later
 * problems, since a breach can get worse while its message stays the same.
 */
function identityOf({ state, problem: first, later = 0 }: Entry, problem: string): string {
  return first === undefined ? `${problem} in ${hashOf(state)}` : `${later} after ${first}`;
}

function describe({ state, problem, later }: Entry): string | undefined {
  if (!later || state === undefined) return problem;
  return `${problem} (and ${later === 1 ? 'once' : `${later} times`} more since)`;
}

function toKey(value: unknown): string {
  if (typeof value === 'string' || typeof value === 'number') return String(value);
  throw new TypeError('a key must be text or a number');
}
