import { eventsPathOf, sign, SIGNATURE_HEADER } from '@tradewind/core/programs/protocol.ts';
import { sourcesOf } from '@tradewind/core/sources/source.ts';
import type { Visitor } from '@tradewind/core/systems/workload.ts';
import { wrapForeign, type ForeignRecord } from '@tradewind/log/foreign.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import { toWritten } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import { PARTITIONS } from '@tradewind/messages/names.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { toRawContent } from './gateway-client.ts';

/** The secret of each remote service in a simulation. */
export const PROGRAM_SECRET = 'the secret of a simulated program';

/** Writes a record to the topic of a source, as the topic's own producer would. Its copies keep the position `id`. */
export async function feed(
  { system, clock, brokerClock, durable, trace }: Simulation,
  { who, id, copies }: { who: string; id: string; copies: number },
  [name, record, { key = '', headers = {} } = {}]: Parameters<Visitor['feed']>,
): Promise<void> {
  const all = system.services.flatMap((each) => sourcesOf(each).map((source) => ({ ...source, service: each.name })));
  const found = all.find((each) => each.name === name);
  if (!found) throw new TypeError(`${system.name} has no source ${name}`);
  const { topic, service } = found;
  const isRaw = typeof record === 'string' || ArrayBuffer.isView(record);
  const foreign: ForeignRecord = {
    key: Buffer.from(key),
    value: Buffer.from(isRaw ? (record as string) : JSON.stringify(record)),
    headers: Object.entries(headers).map(([header, text]) => [header, Buffer.from(text)]),
    at: clock.now(),
  };
  const body = isRaw ? { key } : record;
  trace.tell(() => ({ kind: 'request', who, service, method: 'FEED', path: topic, body, answer: { status: 202 } }));
  const log = memoryLog({ clock: brokerClock, durable: durable.log });
  await log.ensureTopics([{ name: topic, partitions: PARTITIONS }]);
  await log.publish(
    topic,
    Array.from({ length: copies }, () => wrapForeign(id, foreign)),
  );
}

/** Returns the path at which the program of an event's service publishes. */
export function publishPathOf({ system }: Simulation, { service }: EventType): string {
  const path = eventsPathOf(service);
  if (system.findRoute('POST', path).type === 'found') return path;
  throw new TypeError(`publish needs an event of a remote service that has the option key, and ${service} is none`);
}

/** Returns the signed content by which a program publishes an event. */
export function toPublished(
  { definition }: EventType,
  data: unknown,
  attributes: { id: string; tenant: string | undefined },
) {
  const body = JSON.stringify({ ...attributes, ...toWritten(definition, data) });
  return toRawContent(body, { [SIGNATURE_HEADER]: sign(PROGRAM_SECRET, body) });
}
