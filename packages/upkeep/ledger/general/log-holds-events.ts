import type { LogRecord } from '@tradewind/log/port.ts';
import type { AuditContext, AuditRun, Finding, Handlers } from '../audit.ts';
import type { Breach, Breaches } from '../breaches.ts';
import type { Counts, KeptTable, StateTable } from '../tables.ts';
import { findGaps } from './gap-free.ts';
import { hashOfEvent, noteLogged, type StreamState, type Streams } from './streams.ts';

/** What the ledger needs of a record to compare it with its event. */
interface Logged {
  service: string;
  stream: string;
  version: number;
  hash: number;
  at: number;
}

/**
 * Checks that every committed event is in the log or still in the outbox, that the log has each stream's events in
 * order and unchanged (apart from duplicates), and that the log has no event that no store has. The same pass finds
 * gaps in the streams' versions.
 */
export class LogHoldsEvents implements AuditRun {
  /** The number of log records that repeat an event. It is known after `findings`. */
  duplicates = 0;
  readonly #streams: Streams;
  readonly #context: AuditContext;
  /**
   * The log records whose event was not in the store when that was read, by `topic/partition/offset`. A later check may
   * find the event.
   */
  readonly #unmatched: KeptTable<Logged | 'matched'>;
  /** The records that reached the log before the previous version of their stream, by `topic/partition/offset`. */
  readonly #early: StateTable<Breach>;
  /** The events that wait in an outbox. */
  readonly #unpublished: StateTable<true>;

  readonly on: Handlers = {
    unpublished: ({ service, stream, version }) => this.#unpublished.set(`${service} ${version} ${stream}`, true),
    record: ({ service, record }) => {
      const { subject: stream, streamversion: version } = record.envelope;
      if (version === undefined) return; // The relay derived this message from a stored event.
      if (this.#context.expiry?.mayBeGone(record.envelope)) return;
      const logged = { service, stream, version, hash: hashOfEvent(record.envelope), at: record.at };
      if (!this.#match(logged, record)) this.#unmatched.set(placeOf(record), logged);
    },
  };

  constructor(streams: Streams, context: AuditContext) {
    this.#streams = streams;
    this.#context = context;
    this.#unmatched = context.keep('unmatched records');
    this.#early = context.keep('early records');
    this.#unpublished = context.table();
  }

  /** Matches the records whose events the last check did not find in a store. They precede all new records. */
  async afterStores(): Promise<void> {
    for await (const [place, logged] of this.#unmatched.due())
      if (logged !== 'matched' && this.#match(logged, place)) this.#unmatched.set(place, 'matched');
  }

  async findings(): Promise<Finding[]> {
    const [gaps, breaches] = [this.#context.breaches(), this.#context.breaches()];
    for (const [, { subject, detail }] of this.#early.entries()) breaches.add(subject, detail);
    const { recent = 0 } = await this.#unmatched.review((logged, place) => {
      if (logged === 'matched') return { counts: {}, open: false };
      // A recent record's event may be lost, or just committed after the store was read. A later check decides.
      if (!this.#context.predatesCheck(logged.at)) return { counts: { recent: 1 }, open: true };
      breaches.add(logged.stream, `version ${logged.version} is in the log at ${place}, but in no store`);
      return { counts: {}, open: true };
    });
    const sums = await this.#streams.review((stream, name, service) => {
      const before = gaps.count + breaches.count;
      findGaps(name, stream, gaps);
      const inFlight = this.#compare(service, name, stream, breaches);
      const counts = { streams: 1, events: stream.version, ...(stream.repeated && { repeated: stream.repeated }) };
      return {
        counts: inFlight > 0 ? { ...counts, inFlight } : counts,
        open: inFlight > 0 || gaps.count + breaches.count > before,
      };
    });
    this.duplicates = sums.repeated ?? 0;
    return toFindings({ ...sums, inFlight: (sums.inFlight ?? 0) + recent }, gaps, breaches);
  }

  /** Compares a stream with what the log has of it. @returns how many of its events wait in the outbox. */
  #compare(service: string, name: string, stream: StreamState, breaches: Breaches): number {
    const missing = missingVersions(stream);
    const lost = missing.filter((version) => !this.#unpublished.get(`${service} ${version} ${name}`));
    const shown = lost.slice(0, 5).join(', ');
    // The hashes' difference identifies the breach: it stays the same while further events reach the log intact.
    const difference = (stream.hash - stream.loggedHash) | 0;
    if (lost.length > 0)
      breaches.add(name, `version ${shown} is in the store, but neither in the log nor in the outbox`, lost.join());
    else if (missing.length === 0 && difference !== 0)
      breaches.add(name, 'the log has other events than the store', `differs by ${difference}`);
    return missing.length - lost.length;
  }

  /** Notes a record in the state of its stream. @returns false if the store does not have its event. */
  #match({ service, stream: name, version, hash }: Logged, place: LogRecord | string): boolean {
    const stream = this.#streams.get(service, name);
    if (!stream || version > stream.version) return false;
    if (version <= stream.logged || stream.ahead?.[version]) stream.repeated = (stream.repeated ?? 0) + 1;
    else {
      stream.loggedHash = (stream.loggedHash + hash) | 0;
      const skipped = noteLogged(stream, version);
      if (skipped) {
        const at = typeof place === 'string' ? place : placeOf(place);
        const detail = `version ${version} came into the log at ${at} before version ${skipped}`;
        this.#early.set(at, { subject: name, detail });
      }
    }
    this.#streams.set(service, name, stream);
    return true;
  }
}

function toFindings({ streams = 0, events = 0, inFlight = 0 }: Counts, gaps: Breaches, breaches: Breaches): Finding[] {
  return [
    {
      name: 'streams-gap-free',
      says: 'the versions of each stream have no gap',
      kind: 'always',
      judged: streams,
      of: 'streams',
      inFlight: 0,
      breaches: gaps,
    },
    {
      name: 'log-holds-every-event',
      says: 'every committed event is in the log, each stream in its order',
      kind: 'always',
      judged: events,
      of: 'events',
      inFlight,
      breaches,
    },
  ];
}

function placeOf({ topic, partition, offset }: LogRecord): string {
  return `${topic}/${partition}/${offset}`;
}

function missingVersions({ version, logged, ahead }: StreamState): number[] {
  const missing: number[] = [];
  for (let each = logged + 1; each <= version; each += 1) if (!ahead?.[each]) missing.push(each);
  return missing;
}
