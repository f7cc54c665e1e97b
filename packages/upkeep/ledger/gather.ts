import { PersonalMessages } from '@tradewind/core/privacy/personal-messages.ts';
import { expiryIn } from '@tradewind/core/retention/notice.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { partitionName } from '@tradewind/core/views/store/port.ts';
import { mergeByTime } from '@tradewind/log/merge-by-time.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { Contract, Named } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { AuditContext, Handlers, Observation } from './audit.ts';
import type { Checkpoint, LastRecord } from './continuing/checkpoint.ts';
import { readPartition } from './read-partition.ts';
import type { LedgerSources, StoreProgress } from './sources.ts';

/** A set of handlers, and the services whose data they get. Without `services`, that is every service. */
export interface Listener {
  on: Handlers;
  services?: readonly string[];
  levels?: readonly string[];
}

/** The inputs of one check's reading: its sources, and the handlers that get the data. */
export interface Gathering {
  sources: LedgerSources;
  listeners: Listener[];
  /** The checkpoint that the check goes on from. */
  last?: Checkpoint | undefined;
  /** The new checkpoint, which the reading advances; absent if the check has no state file. */
  next?: Checkpoint | undefined;
  responsesSince: number | undefined;
}

/** Reads a service's store, and passes each row to the service's listeners in their order. */
export async function gatherStore(declared: DeclaredService, gathering: Gathering): Promise<void> {
  const { name: service } = declared;
  const { sources, listeners: all, last, next, responsesSince } = gathering;
  const progress: StoreProgress | undefined = next && {
    from: last?.stores[service],
    responsesSince,
    reached: (cursor) => void (next.stores[service] = cursor),
  };
  const listeners = listenersOf(service, all);
  const show = createDispatcher(listeners);
  const decode = createDecode(declared);
  const prefixes = listeners.flatMap(({ levels = [] }) => levels);
  for await (const row of sources.store(service).read(prefixes, progress))
    if (row.type === 'event') show({ type: 'event', service, envelope: row.envelope, event: decode(row.envelope) });
    else if (row.type === 'level') showLevel({ ...row, service }, listeners);
    else show({ ...row, service });
}

function showLevel(seen: Extract<Observation, { type: 'level' }>, listeners: Listener[]): void {
  for (const { on, levels = [] } of listeners)
    if (levels.some((prefix) => seen.level.name.startsWith(prefix))) on.level?.(seen);
}

/**
 * Passes the records of a service's topic to the listeners. It stops at the offsets at which the topic ended when the
 * reading began, since a running system keeps writing.
 */
export async function gatherTopic(declared: DeclaredService, gathering: Gathering): Promise<void> {
  const { name: service } = declared;
  const show = createDispatcher(listenersOf(service, gathering.listeners));
  const decode = createDecode(declared);
  for (const pages of await openPartitions(service, gathering))
    for await (const page of pages)
      for (const record of page) show({ type: 'record', service, record, event: decode(record.envelope) });
}

/**
 * Passes an external service's topic to the listeners in the place of its store: each event once, in the order of their
 * times.
 * @returns the wire types that the contract lists, and cannot decode.
 */
export async function gatherPartner(
  contract: Contract,
  gathering: Gathering,
  context: AuditContext,
): Promise<string[]> {
  const { service } = contract;
  const messages = Object.values(contract.events);
  const hasTenants = context.system.tenants !== undefined;
  const decode = createDecode({
    contract,
    personal: new PersonalMessages({ messages, inputs: [], rows: [], hasTenants }),
  });
  const listed = new Decoder(messages);
  const show = createDispatcher(listenersOf(service, gathering.listeners));
  const versions = context.keep<number>(`versions of ${service}`);
  const unreadable = context.keep<true>(`unreadable types of ${service}`);
  for await (const record of mergeByTime(await openPartitions(service, gathering))) {
    const { envelope } = record;
    // A message without a version was derived from a stored event, so a store would not show it either.
    const { subject: stream, streamversion: version = 0 } = envelope;
    const event = decode(envelope);
    if (!event && listed.find(envelope)) unreadable.set(envelope.type, true);
    if (version > (versions.get(stream) ?? 0)) {
      versions.set(stream, version);
      expiryIn(envelope)?.streams.forEach((each) => versions.set(each, 0));
      show({ type: 'event', service, envelope, event });
    }
    show({ type: 'record', service, record, event });
  }
  return Array.from(unreadable.entries(), ([type]) => type);
}

/** Returns the new pages of each partition of a service's topic. Reading them advances the checkpoint. */
async function openPartitions(service: string, { sources, last, next }: Gathering) {
  const topic = topicOf(service);
  return (await sources.log.ends(topic)).map(async function* (ends) {
    const name = partitionName({ topic, ...ends });
    const first = Math.max(ends.first, (last?.log[name]?.offset ?? -1) + 1);
    for await (const page of readPartition(sources.log, topic, { ...ends, first })) {
      yield page;
      const newest = page.at(-1);
      if (next && newest) next.log[name] = toLastRecord(newest);
    }
  });
}

function toLastRecord({ topic, partition, offset, at, envelope }: LogRecord): LastRecord {
  return { topic, partition, offset, at, id: envelope.id };
}

function listenersOf(service: string, all: Listener[]): Listener[] {
  return all.filter(({ services }) => services?.includes(service) ?? true);
}

function createDispatcher(listeners: Listener[]): (seen: Observation) => void {
  const byType = new Map<string, ((seen: never) => void)[]>();
  for (const { on } of listeners)
    for (const [type, handle] of Object.entries(on)) byType.set(type, [...(byType.get(type) ?? []), handle]);
  return (seen) => {
    for (const handle of byType.get(seen.type) ?? []) handle(seen as never);
  };
}

function createDecode({
  contract,
  personal,
}: Pick<DeclaredService, 'contract' | 'personal'>): (envelope: Envelope) => Named | undefined {
  const decoder = new Decoder(Object.values(contract.events));
  return (envelope) => {
    if (!decoder.find(envelope)) return undefined;
    try {
      return decoder.decode(personal?.blank(envelope) ?? envelope);
    } catch (error) {
      if (error instanceof CodedError) return undefined;
      throw error;
    }
  };
}
