import { unlessThrown } from '@tradewind/chassis/unless-thrown.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { causedUntil, earliestTimeOf, followersOf, type KeptEvent } from '../../parts/event-times.ts';
import type { Step } from './step.ts';

// An event that finds no row is kept under the row's key, since the event that makes the row may not have been read yet. While such
// an event waits, those that do find a row are kept behind it. So the row can be folded again once an older event that makes it is read.

/** Identifies the last entry of a key. */
export interface KeptHead {
  /** The entries of a key are numbered in the order of their fold. */
  number: number;
  /** No waiting event up to this entry can have been caused after this time. */
  until: number;
}

export interface KeptEntry extends KeptHead {
  /** Whether the event has found no row, and has made none. */
  waits: boolean;
  event: KeptEvent;
}

/** An event with its effect. The effect is undefined for a kept event that today's code skips. */
export interface StepOfEvent {
  event: KeptEvent;
  step: Step | undefined;
}

/** What is known of the events that are kept under a key. */
export interface Kept {
  head: KeptHead;
  /** The entries that `findOvertaken` has asked for, if it has. */
  entries?: (KeptEntry & StepOfEvent)[];
}

/** What a batch does to the events that are kept under a key. A store applies it only if their head is still `before`. */
export interface KeptChange {
  key: string;
  before: KeptHead | undefined;
  after: KeptHead | undefined;
  /** The stored entries from this number on are deleted. */
  dropFrom: number | undefined;
  added: KeptEntry[];
  /** Set if the key must have no row after the commit. */
  isRowless: boolean;
}

/**
 * Finds the keys whose kept events may have overtaken one of these events, which makes their row.
 * @returns for each such key, the earliest time of those events
 */
export function findOvertaken(events: readonly StepOfEvent[], kept: ReadonlyMap<string, Kept>): Map<string, number> {
  const found = new Map<string, number>();
  for (const { event, step } of events) {
    if (!step || !mayBeOvertaken({ event, step }, kept.get(step.key)?.head)) continue;
    found.set(step.key, Math.min(earliestTimeOf(event), found.get(step.key) ?? Infinity));
  }
  return found;
}

function mayBeOvertaken({ event, step }: StepOfEvent, head: KeptHead | undefined): boolean {
  return head !== undefined && head.until >= earliestTimeOf(event) && makesRow(step);
}

/** A handler that fails without a row does not make one. */
function makesRow(step: Step | undefined): boolean {
  return unlessThrown(() => step?.apply(undefined)) !== undefined;
}

/** The events that are kept under one key, while a batch is folded. */
export class KeptEvents {
  readonly #key: string;
  readonly #before: KeptHead | undefined;
  /** The last entries, as far as they are loaded or new. */
  #entries: (KeptEntry & StepOfEvent)[];
  /** The head of the stored entries, if none of them is loaded. */
  #unloaded: KeptHead | undefined;
  #head: KeptHead | undefined;
  #lastNumber: number;
  #dropFrom: number | undefined;

  constructor(key: string, stored: Kept | undefined) {
    this.#key = key;
    this.#before = this.#head = stored?.head;
    this.#entries = [...(stored?.entries ?? [])];
    this.#unloaded = stored?.entries ? undefined : stored?.head;
    this.#lastNumber = stored?.head.number ?? 0;
  }

  /** Notes an event that has been applied, and whether there was a row before and after it. */
  note({ event, step }: StepOfEvent, { hadRow, hasRow }: { hadRow: boolean; hasRow: boolean }): void {
    if (hadRow && !hasRow) return this.clear();
    if (hasRow && !this.#head) return;
    this.#lastNumber += 1;
    const until = Math.max(this.#head?.until ?? 0, hasRow ? 0 : causedUntil(event));
    this.#head = { number: this.#lastNumber, until };
    this.#entries.push({ ...this.#head, waits: !hasRow, event, step });
  }

  /**
   * Folds the row anew with an event that makes it, if waiting events have overtaken that one. If it throws, nothing has changed.
   * @returns undefined if none has
   */
  refold(maker: StepOfEvent): { row: string | undefined } | undefined {
    if (!mayBeOvertaken(maker, this.#head)) return undefined;
    const made = maker.step?.apply(undefined);
    const followers = followersOf(maker.event, this.#entries, ({ step }) => step?.apply(made) === undefined);
    const [first] = followers;
    // All entries before a waiting one wait too, so there was no row before it.
    if (!first?.waits) return undefined;
    const at = this.#entries.indexOf(first);
    const isFollower = new Set(followers);
    const preceding = this.#entries.slice(at).filter((each) => !isFollower.has(each));
    if (this.#wouldLose(preceding, maker)) return undefined;
    const order = [...preceding, maker, ...followers];
    const rows: (string | undefined)[] = [undefined];
    for (const { step } of order) rows.push(step ? step.apply(rows.at(-1)) : rows.at(-1));
    this.#dropFrom = Math.min(first.number, this.#dropFrom ?? Infinity);
    this.#entries = this.#entries.slice(0, at);
    this.#head = headOf(this.#entries.at(-1)) ?? this.#unloaded;
    order.forEach((each, place) =>
      this.note(each, { hadRow: rows[place] !== undefined, hasRow: rows[place + 1] !== undefined }),
    );
    return { row: rows.at(-1) };
  }

  /** Whether an event that has followed an older maker would come before this one, and so lose its row. */
  #wouldLose(preceding: (KeptEntry & StepOfEvent)[], maker: StepOfEvent): boolean {
    const firstApplied = preceding.find(({ waits }) => !waits);
    const madeAt = this.#entries.find(({ waits }) => !waits)?.event.envelope.time ?? '';
    return firstApplied !== undefined && !makesRow(firstApplied.step) && madeAt <= maker.event.envelope.time;
  }

  /** Forgets the kept events, since their row is deleted. */
  clear(): void {
    this.#dropFrom = 0;
    this.#entries = [];
    this.#unloaded = undefined;
    this.#head = undefined;
  }

  /** @returns undefined if the store has nothing to change */
  toChange(isRowless: boolean): KeptChange | undefined {
    const before = this.#before;
    const added = this.#entries
      .filter(({ number }) => number > (before?.number ?? 0))
      .map(({ number, until, waits, event }) => ({ number, until, waits, event }));
    const dropFrom = before && this.#dropFrom;
    if (added.length === 0 && dropFrom === undefined) return undefined;
    return { key: this.#key, before, after: this.#head, dropFrom, added, isRowless };
  }
}

export function headOf(entry: KeptHead | undefined): KeptHead | undefined {
  return entry && { number: entry.number, until: entry.until };
}

/** Returns a change with other envelopes, such as sealed ones. */
export function withEnvelopes(change: KeptChange, convert: (envelope: Envelope) => Envelope): KeptChange {
  const added = change.added.map((each) => ({
    ...each,
    event: { ...each.event, envelope: convert(each.event.envelope) },
  }));
  return { ...change, added };
}
