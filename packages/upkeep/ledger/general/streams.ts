import { CommandAnswered, CommandKept } from '@tradewind/core/commands/engine-events.ts';
import { PartAdded } from '@tradewind/core/parts/part-added.ts';
import { SubjectErased } from '@tradewind/core/privacy/erasure-journal.ts';
import { expiryIn, HistoryExpired } from '@tradewind/core/retention/notice.ts';
import { engine } from '@tradewind/core/sagas/domain/events.ts';
import { scheduleEvents } from '@tradewind/core/schedules/events.ts';
import { EventDeleted, TenantDeleted } from '@tradewind/core/tenants/deletion-events.ts';
import { Decoder, parseWireType } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { kebabCase } from '@tradewind/messages/names.ts';
import type { AuditContext, Handlers } from '../audit.ts';
import { hashOf } from '../hash.ts';
import type { Counts, KeptTable, Verdict } from '../tables.ts';

export interface UnknownEvent {
  /** The event's position in its stream. */
  version: number;
  /** The event's wire type. */
  type: string;
  /** The newest version that the contract has of this type, if it has only older ones. */
  newestKnown?: number;
  /** How many events of the stream cannot be decoded, with this one. */
  count: number;
}

/** One stream, folded from its store, and how much of it was found in the log so far. */
export interface StreamState {
  /** The version of the stream's last event. */
  version: number;
  /**
   * The gaps in the stream: each version that did not follow its predecessor, with the highest version seen before it.
   */
  jumps?: { from: number; to: number }[];
  /** The first event that cannot be decoded. */
  unknown?: UnknownEvent;
  /** The sum of the hashes of the stream's events. */
  hash: number;
  /** The version up to which the log has all events of the stream. */
  logged: number;
  /** The sum of the hashes of each version's first record. */
  loggedHash: number;
  /** The number of records that repeat a version. */
  repeated?: number;
  /** Versions after `logged` that were found in the log. */
  ahead?: Record<number, true>;
}

/** Folds the streams of all stores. Two services may have streams of the same name. */
export class Streams {
  readonly #byService = new Map<string, KeptTable<StreamState>>();
  readonly #context: AuditContext;

  readonly on: Handlers = {
    event: ({ service, envelope, event }) => {
      const stream = this.get(service, envelope.subject) ?? emptyStream();
      const version = envelope.streamversion ?? 0;
      if (version !== stream.version + 1) (stream.jumps ??= []).push({ from: stream.version, to: version });
      if (!event && !isOfEngine(envelope) && this.#isLoaded(service, envelope))
        (stream.unknown ??= this.#describeUnknown(service, envelope)).count += 1;
      stream.version = Math.max(stream.version, version);
      this.#expectInLog(stream, version, envelope);
      this.#forgetExpired(service, envelope);
      this.set(service, envelope.subject, stream);
    },
  };

  constructor(context: AuditContext) {
    this.#context = context;
    for (const { name, needs } of context.system.services)
      if (needs.store) this.#byService.set(name, context.keep(`streams of ${name}`));
  }

  #expectInLog(stream: StreamState, version: number, envelope: Envelope): void {
    if (this.#context.expiry?.mayBeGone(envelope)) noteLogged(stream, version);
    else stream.hash = (stream.hash + hashOfEvent(envelope)) | 0;
  }

  /** An earlier check may have read a stream that has expired since, and a worker's stream may begin again. */
  #forgetExpired(service: string, envelope: Envelope): void {
    for (const name of expiryIn(envelope)?.streams ?? [])
      if (this.get(service, name)) this.set(service, name, emptyStream());
  }

  /**
   * Whether the service may load an event's stream. After a rollback, a worker's stream, or that of an aggregate which only the
   * later release has, may have events that this release does not know.
   */
  #isLoaded(service: string, { type, subject, partitionkey }: Envelope): boolean {
    if (type.startsWith('tradewind.engine.')) return true;
    const { parts = [], abandoned = [] } = this.#context.system.services.find(({ name }) => name === service) ?? {};
    if (subject.endsWith(`:${partitionkey}`) && /^[a-z0-9-]+$/.test(subject.slice(0, -partitionkey.length - 1)))
      return false;
    // Hand-written code may load any stream, except what its service has given up.
    const isAbandoned = abandoned.some(
      (name) => subject.startsWith(`${name}-`) || parseWireType(type).type.endsWith(`.${kebabCase(name)}`),
    );
    return parts.some(({ kind, storedAs }) =>
      kind === 'aggregate' || kind === 'saga'
        ? subject.startsWith(`${storedAs}-`)
        : !isAbandoned && ['custom', 'handler', 'router'].includes(kind),
    );
  }

  #describeUnknown(service: string, { type, streamversion: version = 0 }: Envelope): UnknownEvent {
    const { contract } = this.#context.system.services.find(({ name }) => name === service) ?? {};
    const given = parseWireType(type);
    const older = Object.values(contract?.events ?? {}).find(
      ({ definition }) => definition.type === given.type && definition.version < given.version,
    );
    return { version, type, count: 0, ...(older && { newestKnown: older.definition.version }) };
  }

  /**
   * Judges each stream that has changed, or that the last check left open.
   * @returns the counts, summed over all services.
   */
  async review(judge: (stream: StreamState, name: string, service: string) => Verdict): Promise<Counts> {
    const sums: Counts = {};
    for (const [service, table] of this.#byService)
      for (const [what, count = 0] of Object.entries(await table.review((state, name) => judge(state, name, service))))
        sums[what] = (sums[what] ?? 0) + count;
    return sums;
  }

  get(service: string, name: string): StreamState | undefined {
    return this.#byService.get(service)?.get(name);
  }

  set(service: string, name: string, stream: StreamState): void {
    this.#byService.get(service)?.set(name, stream);
  }

  /** Returns how many events of a stream have this version. */
  timesStored(service: string, name: string, version: number): number {
    const { version: last = 0, jumps = [] } = this.get(service, name) ?? {};
    if (version > last) return 0;
    const skipped = jumps.some(({ from, to }) => from < version && version < to);
    return (skipped ? 0 : 1) + jumps.filter(({ from, to }) => to === version && to <= from).length;
  }
}

const engineEvents = new Decoder<EventType>([
  CommandAnswered,
  CommandKept,
  SubjectErased,
  TenantDeleted,
  EventDeleted,
  PartAdded,
  HistoryExpired,
  ...Object.values(engine.events),
  ...Object.values(scheduleEvents.events),
]);

/** Whether the runtime stores this event itself, so that no contract lists it. */
function isOfEngine(envelope: Envelope): boolean {
  return engineEvents.find(envelope) !== undefined;
}

function emptyStream(): StreamState {
  return { version: 0, hash: 0, logged: 0, loggedHash: 0 };
}

/** Hashes an event with its place in its stream. */
export function hashOfEvent({ id, type, data, streamversion = 0 }: Envelope): number {
  return hashOf(data, Math.imul(hashOf(id, hashOf(streamversion)) ^ hashOf(type), 0x01000193));
}

/** Notes that the log has a version for the first time. @returns the version just before it, if the log lacks that. */
export function noteLogged(stream: StreamState, version: number): number | undefined {
  if (version === stream.logged + 1) {
    stream.logged = version;
    while (stream.ahead?.[stream.logged + 1]) stream.logged += 1;
    return undefined;
  }
  (stream.ahead ??= {})[version] = true;
  return stream.ahead[version - 1] ? undefined : version - 1;
}
