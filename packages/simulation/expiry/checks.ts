import { CommandAnswered, CommandKept } from '@tradewind/core/commands/engine-events.ts';
import { receiptLevels } from '@tradewind/core/commands/runtime/receipt-store.ts';
import { expiringOf } from '@tradewind/core/retention/expires-with.ts';
import { HistoryExpired } from '@tradewind/core/retention/notice.ts';
import { engine } from '@tradewind/core/sagas/domain/events.ts';
import { parseCommandId } from '@tradewind/core/sagas/runtime/commands.ts';
import type { SystemMemory } from '@tradewind/core/services/runtime/memory-ports.ts';
import { snapshotInMemory } from '@tradewind/core/views/audit.ts';
import { isView, type View } from '@tradewind/core/views/declared-view.ts';
import { idOfKey, describeKey } from '@tradewind/core/views/fold/scope.ts';
import { wireType } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { Breach } from '../checks/breach.ts';
import { generationsOf } from '../checks/pending-work.ts';
import { listTimers } from '../checks/timers.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** Remembers what a run had stored before its data began to expire, and compares later states with that. */
export class ExpiryChecks {
  readonly #simulation: Simulation;
  readonly #before;
  readonly #recoveries: number;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.#recoveries = simulation.restores.reports.length;
    this.#before = simulation.system.services.map((declared) => {
      const { store } = simulation.durable.of(declared.name);
      const events = store.events.map(({ event }) => event);
      return { declared, store, events, ids: new Set(events.map(({ id }) => id)), levels: [...store.levels.keys()] };
    });
  }

  /** The times of all events, in epoch milliseconds. */
  get times(): number[] {
    return this.#before.flatMap(({ events }) => events.map(({ time }) => Date.parse(time)));
  }

  /** Checks what must hold after each pass and each repeat. */
  *findBreaches(): Iterable<Breach> {
    for (const { store, ids, levels } of this.#before) {
      for (const { event } of store.events.filter((each) => !ids.has(each.event.id) && isEffect(each.event)))
        yield is(event, engine.events.SagaStarted)
          ? {
              invariant: 'no-id-is-used-again',
              subject: event.correlationid,
              detail: `${event.subject} has started again`,
            }
          : {
              invariant: 'a-late-message-has-no-effect',
              subject: event.correlationid,
              detail: `${event.causationid} has caused ${event.type}`,
            };
      for (const name of levels.filter((each) => !store.levels.has(each) && this.#isReceiptInUse(each)))
        yield { invariant: 'receipts-stay-with-their-saga', subject: name, detail: 'it is gone, and its saga is not' };
    }
    yield* this.#findFalseLosses();
    yield* this.#findMissingStreams();
    yield* this.#findOvertakenGroups();
  }

  /** Checks, once all is old, that the sagas are gone with their receipts. A saga that waits for ever may keep its family. */
  *findLeftovers(): Iterable<Breach> {
    if (listTimers(this.#simulation).length > 0) return;
    for (const { declared, store } of this.#before.filter((each) => each.declared.retention)) {
      const prefixes = declared.parts.flatMap(({ kind, expires, storedAs }) =>
        kind === 'saga' && expires ? `${storedAs}-` : [],
      );
      const sagas = [...store.streams.keys()].filter((stream) => prefixes.some((prefix) => stream.startsWith(prefix)));
      const receipts = [...store.levels.keys()].filter((name) => this.#isReceiptInUse(name) === false);
      for (const subject of [...sagas, ...receipts])
        yield { invariant: 'ended-sagas-expire', subject, detail: `it is still in ${declared.name}` };
    }
  }

  /** @returns undefined unless the level is the receipt of a saga's command */
  #isReceiptInUse(level: string): boolean | undefined {
    const prefix = receiptLevels.nameOf();
    const command = level.startsWith(prefix) ? parseCommandId(level.slice(prefix.length)) : undefined;
    const [service = '', saga] = command?.saga.split('.') ?? [];
    return command && this.#simulation.durable.of(service).store.streams.has(`${saga}-${command.id}`);
  }

  *#findFalseLosses(): Iterable<Breach> {
    const { reports } = this.#simulation.restores;
    const known = reports.slice(0, this.#recoveries).flatMap(({ losses }) => losses.map(({ subject }) => subject));
    for (const { subject, detail } of reports.slice(this.#recoveries).flatMap(({ losses }) => losses))
      if (!known.includes(subject)) yield { invariant: 'expired-is-not-lost', subject, detail };
  }

  *#findMissingStreams(): Iterable<Breach> {
    for (const { declared, store, events } of this.#before) {
      const streamsWith = (type: EventType) =>
        new Set(events.filter((event) => is(event, type)).map(({ subject }) => subject));
      // A stream that has only kept early events is no saga.
      const unstarted = streamsWith(engine.events.SagaEventKept).difference(streamsWith(engine.events.SagaStarted));
      const expiring = unstarted.union(streamsWith(engine.events.SagaEnded));
      const lasting = declared.parts.filter(
        ({ kind, expires }) => kind === 'saga' || (kind === 'aggregate' && !expires),
      );
      const isOpen = ({ subject }: Envelope) =>
        !expiring.has(subject) && lasting.some(({ storedAs }) => subject.startsWith(`${storedAs}-`));
      for (const { subject } of events.filter((event) => isOpen(event) && !store.streams.has(event.subject)))
        yield { invariant: 'open-streams-stay', subject, detail: `it is gone from ${declared.name}` };
    }
  }

  *#findOvertakenGroups(): Iterable<Breach> {
    const { log } = this.#simulation.durable;
    for (const [subject, { leases }] of log.groups)
      for (const { topic, partition, position } of [...leases.values()].filter(
        (each) => each.position < log.partition(each).first,
      ))
        yield {
          invariant: 'the-log-keeps-what-is-unread',
          subject,
          detail: `it is at ${topic}/${partition}@${position}, which is gone`,
        };
  }
}

/** Finds the views whose last rebuild has not given the rows that they had, or that have a row which has expired. */
export async function* findChangedViews({ system, durable }: Simulation): AsyncIterable<Breach> {
  for (const { name, parts } of system.services)
    for (const view of parts.filter(isView).filter(({ folds }) => folds?.expiresWith !== 'never')) {
      const { error, comparison } = generationsOf(durable, name, view)?.rebuild ?? {};
      const kinds = expiringOf(view.folds);
      const isExpired = (scoped: string) =>
        kinds.some((kind) => durable.of(kind.service).store.tombstones.has(`${kind.name}-${idOfKey(scoped)}`));
      yield* (await listKeys(durable, name, view)).filter(isExpired).map((key) => ({
        invariant: 'rows-expire',
        subject: describeKey(key),
        detail: `it is still in ${name}.${view.name}`,
      }));
      if (error)
        yield {
          invariant: 'a-rebuild-gives-the-same-rows',
          subject: `${name}.${view.name}`,
          detail: [error.detail, ...(comparison?.examples ?? [])].join(' '),
        };
    }
}

async function listKeys(durable: SystemMemory, service: string, view: View): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of (await snapshotInMemory(durable, service, view))?.rows() ?? []) keys.push(key);
  return keys;
}

function is({ type }: Envelope, { definition }: EventType): boolean {
  return type === wireType(definition);
}

function isEffect(event: Envelope): boolean {
  return ![HistoryExpired, CommandAnswered, CommandKept].some((type) => is(event, type));
}
