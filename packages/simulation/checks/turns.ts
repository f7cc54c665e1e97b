import type { Share } from '@tradewind/core/commands/runtime/backlog/choose.ts';
import { receiptLevels } from '@tradewind/core/commands/runtime/receipt-store.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import type { WatchedCall } from '@tradewind/core/workers/limits.ts';
import type { BacklogView } from '@tradewind/event-store/backlog.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Plan } from '../plan/plan.ts';
import { serviceOf } from '../plan/targets.ts';
import { reportOnce, type Breach } from './breach.ts';

/** A process that has not seen a new key yet may pass it over, so a key may be passed over by another this often. */
const MAX_PASSES = 3;

/** Checks that the calls of a key with `atOnce: 1` keep their order, and that no key starves. */
export class TurnWatch {
  readonly #durable: SystemMemory;
  readonly #breaches: Breach[];
  readonly #plan: Plan;
  /** For each worker, key, reaction and stream: the commands that have had a call, with the positions of their events. */
  readonly #called = new Map<string, Map<string, number>>();
  /** For each worker and key that could start a call: how often each other key has started one instead. */
  readonly #passes = new Map<string, Map<string, Map<string, number>>>();
  /** The lane in which each row was last ready. It is not the row's own if a more urgent one waits behind it. */
  readonly #lanes = new Map<string, number>();

  constructor({ durable, breaches, plan }: { durable: SystemMemory; breaches: Breach[]; plan: Plan }) {
    this.#plan = plan;
    this.#durable = durable;
    this.#breaches = breaches;
  }

  /**
   * A reaction's calls for one key follow the positions of their events in a stream. A command gets its first call only after
   * the one before it has ended, by an answer or as a dead letter, and none once a later one has been called.
   */
  noteCall(call: WatchedCall): void {
    if (!isInOrder(call)) return;
    const { worker, key, id } = call;
    const subject = `${worker} for ${key}`;
    const [reaction, event] = this.#findCause(id);
    if (event?.streamversion === undefined) return;
    const called = this.#called.getOrInsert(`${subject} ${reaction} ${event.source} ${event.subject}`, new Map());
    const position = event.streamversion;
    const later = [...called.values()].find((other) => other > position);
    const open = [...called].find(([other, at]) => at < position && this.#isOpen(worker, other));
    const report = (detail: string) => this.#report('keys-keep-their-order', subject, detail);
    if (later) report(`event ${position} of ${event.subject} gets a call after event ${later} has had one`);
    if (open && !called.has(id)) report(`${id} is called while ${open[0]} has not ended`);
    called.set(id, position);
  }

  #isOpen(worker: string, id: string): boolean {
    const { levels, backlogs } = this.#durable.of(serviceOf(worker)).store;
    const waits = backlogs.get(worker)?.rows.has(id) === true;
    return waits && !receiptLevels.pick((name) => levels.get(name)?.data, id).answer;
  }

  /** Compares the rows that a step has claimed with those that it has left, although their keys use no limit. */
  noteStep(worker: string, { claimed, ready, held, holders }: BacklogView): void {
    for (const { id, lane } of ready) this.#lanes.set(id, lane);
    if (claimed.length === 0) return;
    const laneOf = ({ id, lane }: { id: string; lane: number }) => this.#lanes.get(id) ?? lane;
    const recent = Object.values(holders).flatMap(({ share }) => (share as Share | undefined)?.recent ?? []);
    const busy = new Set([...held.map(({ key }) => key), ...recent.map(([, key]) => key)]);
    const [before, passes] = [this.#passes.get(worker), new Map<string, Map<string, number>>()];
    for (const { key, lane } of ready.filter((each) => !busy.has(each.key))) {
      if (passes.has(key)) continue;
      const counts = before?.get(key) ?? new Map<string, number>();
      for (const other of new Set(claimed.flatMap((each) => (laneOf(each) === lane ? each.key : []))))
        counts.set(other, (counts.get(other) ?? 0) + 1);
      passes.set(key, counts);
      if (Math.max(0, ...counts.values()) > MAX_PASSES)
        this.#report('keys-take-turns', worker, `one key has had ${MAX_PASSES + 1} turns while another has had none`);
    }
    this.#passes.set(worker, passes);
  }

  /** Takes the id of a reaction's command apart. @returns the reaction's group, and the event if a store has it */
  #findCause(commandId: string): [string, Envelope | undefined] {
    const [, group = '', eventId] = /^([^:]+):(.+)$/s.exec(commandId) ?? [];
    const stores = Object.keys(this.#plan.replicas).map((service) => this.#durable.of(service).store);
    const [found] = stores.flatMap(({ events }) => events.findLast(({ event }) => event.id === eventId) ?? []);
    return [group, found?.event];
  }

  #report(invariant: string, subject: string, detail: string): void {
    reportOnce(this.#breaches, { invariant, subject, detail });
  }
}

/** Whether a call must keep its place among those of its key. A redriven dead letter is known to come late. */
function isInOrder({ worker, limits, id, isLate }: WatchedCall): boolean {
  return limits?.each?.atOnce === 1 && id.startsWith(`${serviceOf(worker)}.on.`) && !isLate;
}
