import type { LogRecord } from '@tradewind/log/port.ts';
import type { AuditContext, AuditRun, Finding, Handlers } from '../audit.ts';
import { Breaches } from '../breaches.ts';
import { hashNext, type StreamState, type Streams } from './streams.ts';

/**
 * Checks that every committed event is in the log or still in the outbox, that each stream's first records have its
 * order and content, and that the log has no event that no store has.
 */
export class LogHoldsEvents implements AuditRun {
  /** The number of log records that repeat an event. */
  duplicates = 0;
  readonly #breaches = new Breaches();
  readonly #streams: Streams;
  readonly #context: AuditContext;

  readonly on: Handlers = { record: ({ service, record }) => this.#record(service, record) };

  constructor(streams: Streams, context: AuditContext) {
    this.#streams = streams;
    this.#context = context;
  }

  findings(): Finding[] {
    const breaches = this.#breaches;
    let judged = 0;
    let inFlight = 0;
    for (const [name, stream] of this.#streams.all()) {
      judged += stream.version;
      const missing = missingVersions(stream);
      const unpublished = new Set(stream.unpublished);
      const lost = missing.filter((version) => !unpublished.has(version));
      inFlight += missing.length - lost.length;
      if (lost.length > 0)
        breaches.add(
          name,
          `version ${lost.slice(0, 5).join(', ')} is in the store, but neither in the log nor in the outbox`,
        );
      else if (missing.length === 0 && !stream.ahead && stream.loggedHash !== stream.hash)
        breaches.add(name, 'the log has other events than the store');
    }
    const says = 'every committed event is in the log, each stream in its order';
    return [{ name: 'log-holds-every-event', says, kind: 'always', judged, of: 'events', inFlight, breaches }];
  }

  #record(service: string, record: LogRecord): void {
    const { subject, streamversion: version } = record.envelope;
    if (version === undefined) return; // The relay derived this message from a stored event.
    const stream = this.#streams.get(service, subject);
    if (!stream || version > stream.version) {
      if (this.#context.predatesCheck(record.at))
        this.#breaches.add(subject, `version ${version} is in the log at ${placeOf(record)}, but in no store`);
    } else if (version <= stream.logged || stream.ahead?.[version]) this.duplicates += 1;
    else {
      this.#first(stream, record, version);
      this.#streams.set(service, subject, stream);
    }
  }

  #first(stream: StreamState, record: LogRecord, version: number): void {
    if (version === stream.logged + 1) {
      stream.loggedHash = hashNext(stream.loggedHash, record.envelope);
      stream.logged = version;
      while (stream.ahead?.[stream.logged + 1]) stream.logged += 1;
    } else {
      this.#breaches.add(
        record.envelope.subject,
        `version ${version} came into the log at ${placeOf(record)} before version ${stream.logged + 1}`,
      );
      (stream.ahead ??= {})[version] = true;
    }
  }
}

function placeOf({ topic, partition, offset }: LogRecord): string {
  return `${topic}/${partition}/${offset}`;
}

function missingVersions({ version, logged, ahead }: StreamState): number[] {
  const missing: number[] = [];
  for (let each = logged + 1; each <= version; each += 1) if (!ahead?.[each]) missing.push(each);
  return missing;
}
