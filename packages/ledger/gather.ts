import type { DeclaredService } from '@tradewind/declaration/service.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Handlers, Observation } from './audit.ts';
import { readPartition } from './read-partition.ts';
import type { LedgerSources } from './sources.ts';

/** A set of handlers, and the services whose data they get. Without `services`, that is every service. */
export interface Listener {
  on: Handlers;
  services?: readonly string[];
  levels?: readonly string[];
}

/** Reads a service's store, and passes each row to the service's listeners in their order. */
export async function gatherStore(declared: DeclaredService, sources: LedgerSources, all: Listener[]): Promise<void> {
  const { name: service } = declared;
  const listeners = listenersOf(service, all);
  const show = createDispatcher(listeners);
  const decode = createDecode(declared);
  for await (const row of sources.store(service).read(listeners.flatMap(({ levels = [] }) => levels)))
    if (row.type === 'event') show({ type: 'event', service, envelope: row.envelope, event: decode(row.envelope) });
    else if (row.type === 'level') showLevel({ ...row, service }, listeners);
    else show({ ...row, service });
}

function showLevel(seen: Extract<Observation, { type: 'level' }>, listeners: Listener[]): void {
  for (const { on, levels = [] } of listeners)
    if (levels.some((prefix) => seen.level.name.startsWith(prefix))) on.level?.(seen);
}

/**
 * Passes a service's topic to its listeners, up to the end that it had at the start, since a running system keeps
 * writing.
 */
export async function gatherTopic(declared: DeclaredService, { log }: LedgerSources, all: Listener[]): Promise<void> {
  const { name: service } = declared;
  const show = createDispatcher(listenersOf(service, all));
  const decode = createDecode(declared);
  const topic = topicOf(service);
  for (const ends of await log.ends(topic))
    for await (const page of readPartition(log, topic, ends))
      for (const record of page) show({ type: 'record', service, record, event: decode(record.envelope) });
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

function createDecode({ contract }: DeclaredService): (envelope: Envelope) => Named | undefined {
  const decoder = new Decoder(Object.values(contract.events));
  return (envelope) => {
    if (!decoder.find(envelope)) return undefined;
    try {
      return decoder.decode(envelope);
    } catch (error) {
      if (error instanceof CodedError) return undefined;
      throw error;
    }
  };
}
