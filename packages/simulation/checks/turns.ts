import type { Share } from '@tradewind/core/commands/runtime/backlog/choose.ts';
import { receiptLevels } from '@tradewind/core/commands/runtime/receipt-store.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { WatchedCall } from '@tradewind/core/workers/limits.ts';
import type { BacklogView } from '@tradewind/event-store/backlog.ts';
import type { Breach } from './breach.ts';

/** A process that has not seen a new key yet may pass it over, so a key may be passed over by another this often. */
const MAX_PASSES = 3;

/** Checks that the calls of a key with `atOnce: 1` keep their order, and that no key starves. */
export class TurnWatch {
  readonly #durable: SystemMemory;
  readonly #breaches: Breach[];
  /** The commands that have had a call, in the order of their first ones, by worker and key. */
  readonly #called = new Map<string, string[]>();
  /** For each worker and key that could start a call: how often each other key has started one instead. */
  readonly #passes = new Map<string, Map<string, Map<string, number>>>();

  constructor({ durable, breaches }: { durable: SystemMemory; breaches: Breach[] }) {
    this.#durable = durable;
    this.#breaches = breaches;
  }

  /** A reaction's command gets its first call only after the one before it has ended, by an answer or as a dead letter. */
  noteCall({ worker, limits, key, id, isLate }: WatchedCall): void {
    const [subject, service] = [`${worker} for ${key}`, worker.replace(/\..*/, '')];
    const called = this.#called.get(subject) ?? [];
    if (limits?.each?.atOnce !== 1 || !id.startsWith(`${service}.on.`) || isLate || called.includes(id)) return;
    this.#called.set(subject, [...called, id]);
    const { levels, backlogs } = this.#durable.of(service).store;
    const rankOf = (each: string) => backlogs.get(worker)?.rows.get(each)?.rank ?? Infinity;
    const isOpen = (each: string) => !receiptLevels.pick((name) => levels.get(name)?.data, each).answer;
    const overtaken = called.find((each) => rankOf(each) < rankOf(id) && isOpen(each));
    if (overtaken) this.#report('keys-keep-their-order', subject, `${id} is called while ${overtaken} has not ended`);
  }

  /** Compares the rows that a step has claimed with those that it has left, although their keys use no limit. */
  noteStep(worker: string, { claimed, ready, held, holders }: BacklogView): void {
    if (claimed.length === 0) return;
    const recent = Object.values(holders).flatMap(({ share }) => (share as Share | undefined)?.recent ?? []);
    const busy = new Set([...held.map(({ key }) => key), ...recent.map(([, key]) => key)]);
    const [before, passes] = [this.#passes.get(worker), new Map<string, Map<string, number>>()];
    for (const { key, lane } of ready.filter((each) => !busy.has(each.key))) {
      if (passes.has(key)) continue;
      const counts = before?.get(key) ?? new Map<string, number>();
      for (const other of new Set(claimed.flatMap((each) => (each.lane === lane ? each.key : []))))
        counts.set(other, (counts.get(other) ?? 0) + 1);
      passes.set(key, counts);
      if (Math.max(0, ...counts.values()) > MAX_PASSES)
        this.#report('keys-take-turns', worker, `one key has had ${MAX_PASSES + 1} turns while another has had none`);
    }
    this.#passes.set(worker, passes);
  }

  #report(invariant: string, subject: string, detail: string): void {
    if (!this.#breaches.some((each) => each.invariant === invariant && each.subject === subject))
      this.#breaches.push({ invariant, subject, detail });
  }
}
