import type { ServiceOutline } from '@tradewind/core/parts/outline-types.ts';
import { logErrors, type Log, type LogRecord, type PartitionEnds } from '@tradewind/log/port.ts';
import { attributionOf } from '@tradewind/messages/principal.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import type { SeenEvent, Traffic } from './status.ts';

/** Rates are averaged over this window, or over a shorter one if a partition got more than `MAX_READ` records in it. */
const WINDOW_MS = 10_000;
/** The most records that are read from one partition per measurement, which bounds the cost on a busy log. */
const MAX_READ = 500;
const LATEST = 12;

type ReadableLog = Pick<Log, 'ends' | 'read'>;

/** The newest records of a partition, without a gap. */
interface Tail {
  events: SeenEvent[];
  next: number;
  /** The time from which the records are complete, in epoch milliseconds; 0 if none were skipped before them. */
  knownSince: number;
}

/**
 * Measures the events of each type by reading the end of the log. It reads only when it is asked, and joins no group.
 */
export class TrafficMeter {
  readonly #services: ServiceOutline[];
  readonly #tails = new Map<string, Tail>();

  constructor(services: ServiceOutline[]) {
    this.#services = services;
  }

  async measure(log: ReadableLog, now: number): Promise<Traffic> {
    const topics = await Promise.all(this.#services.map((service) => this.#followTopic(log, service, now)));
    const rates: Traffic['rates'] = {};
    for (const [type, rate] of topics.flatMap(({ tails }) => tails.flatMap((tail) => ratesOf(tail, now))))
      rates[type] = (rates[type] ?? 0) + rate;
    return {
      at: now,
      rates,
      services: topics.map(({ name, tails }) => ({
        name,
        events: tails.reduce((sum, { next }) => sum + next, 0),
        perSecond: tails.flatMap((tail) => ratesOf(tail, now)).reduce((sum, [, rate]) => sum + rate, 0),
        latest: latestOf(tails),
      })),
    };
  }

  async #followTopic(log: ReadableLog, service: ServiceOutline, now: number) {
    const { name, topic } = service;
    if (topic === undefined) return { name, tails: [] };
    const follow = async (ends: PartitionEnds): Promise<Tail> => {
      const key = `${topic} ${ends.partition}`;
      const before = this.#tails.get(key);
      const from = Math.max(ends.first, ends.next - MAX_READ, Math.min(before?.next ?? 0, ends.next));
      const records = from < ends.next ? await readOrSkip(log, topic, ends, from) : [];
      const events = records.map((record) => toSeenEvent(service, record));
      const start = before?.next === from ? before : { events: [], knownSince: from > 0 ? (events[0]?.at ?? 0) : 0 };
      const last = records.at(-1);
      const tail = {
        events: withoutOld([...start.events, ...events], now),
        next: last ? last.offset + 1 : ends.next,
        knownSince: start.knownSince,
      };
      this.#tails.set(key, tail);
      return tail;
    };
    return { name, tails: await Promise.all((await log.ends(topic)).map(follow)) };
  }
}

/**
 * Reads a batch of records. A batch with an undecodable record is skipped, so that it does not stop the measurement.
 */
function readOrSkip(log: ReadableLog, topic: string, { partition, next }: PartitionEnds, from: number) {
  return log.read(topic, partition, from, next - from).catch((error: unknown): LogRecord[] => {
    if (logErrors.is(error, 'record-unreadable')) return [];
    throw error;
  });
}

function toSeenEvent({ name: service, events }: ServiceOutline, { at, envelope }: LogRecord): SeenEvent {
  const type = envelope.type.replace(/\.v\d+$/, '');
  const name = events.find((each) => each.type === type)?.name;
  return {
    id: envelope.id,
    at,
    service,
    type,
    ...(name && { name }),
    correlationId: envelope.correlationid,
    ...attributionOf(envelope),
    ...tenantField(envelope.tenant),
  };
}

/** Keeps the events that count for the rates, and enough others to show the latest of a quiet system. */
function withoutOld(events: SeenEvent[], now: number): SeenEvent[] {
  return events.filter(({ at }, index) => at > now - WINDOW_MS || index >= events.length - 4 * LATEST);
}

/** Returns each event's contribution to the rate of its type. */
function ratesOf({ events, knownSince }: Tail, now: number): [type: string, perSecond: number][] {
  const since = Math.max(now - WINDOW_MS, knownSince);
  const seconds = Math.max(now - since, 100) / 1_000;
  return events.filter(({ at }) => at >= since).map(({ type }) => [type, 1 / seconds]);
}

/** Returns a service's latest contract events, newest first. Events of the runtime are left out. */
function latestOf(tails: Tail[]): SeenEvent[] {
  return tails
    .flatMap(({ events }) => events.filter(({ name }) => name !== undefined).slice(-LATEST))
    .sort((one, other) => one.at - other.at)
    .slice(-LATEST)
    .reverse();
}
