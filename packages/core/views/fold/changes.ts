import type { LogRecord } from '@tradewind/log/port.ts';
import { tenantOf, unscopedId } from '@tradewind/messages/tenant.ts';
import type { KeptEvent } from '../../parts/event-times.ts';
import { expiringOf, idsExpiredBy } from '../../retention/expires-with.ts';
import { expiryIn } from '../../retention/notice.ts';
import { BatchEntries, type Appended } from '../appending/batch-entries.ts';
import { BatchRows, type StoredRows } from './batch-rows.ts';
import type { Fold, Step } from './fold.ts';
import type { KeptChange, StepOfEvent } from './kept-events.ts';
import { scopedKey } from './scope.ts';
import { storableName } from './terms.ts';

/** The change that a log record implies for a view, worked out before any row is loaded. */
export interface Intent extends StepOfEvent {
  /** The event's stream, as `streamOf` names it, and its version there. */
  stream: string;
  version: number;
  /** The event's effect on its row; undefined if the view skips the event. */
  step: Step | undefined;
  /** Whether the view appends entries, and so needs no stored row. */
  appends: boolean;
  /** For a notice of retention: the rows to delete, and the streams whose versions to forget. */
  expired?: { keys: string[]; streams: string[] };
}

/** The loaded rows by scoped key, and the last folded version of each stream. Anything missing here does not exist. */
export interface Known extends StoredRows {
  streams: Map<string, number>;
}

/** A value before and after a batch. A store applies the change only if the stored value still equals `before`. */
export interface Change<Value> {
  key: string;
  before: Value;
  after: Value;
}

export interface Folded {
  rows: Change<string | undefined>[];
  streams: Change<number>[];
  kept: KeptChange[];
  entries: Appended | undefined;
  /** How many of the intents are done. If that is not all of them, the next one failed with `error`. */
  count: number;
  error?: unknown;
  /** The number of events that a handler ran for, and of duplicates that had been folded before. */
  applied: number;
  duplicates: number;
}

/** Returns a stream's name qualified by its topic and tenant, so that it is unique among all services and scopes. */
export function streamOf(topic: string, stream: string, tenant: string | undefined): string {
  const name = storableName(`${topic}/${stream}`);
  // A storable name has no tab.
  return tenant === undefined ? name : `${storableName(tenant)}\t${name}`;
}

/**
 * Works out what a record means for a view. A skipped event still advances its stream's version, because a read may
 * wait for that version.
 * @returns undefined if nothing is to be remembered of the record
 */
export function intentOf(fold: Fold, { topic, envelope, at }: KeptEvent): Intent | undefined {
  const event = { topic, envelope, at };
  const appends = fold.appendsTo !== undefined;
  const streams = streamsExpiredBy(event);
  if (streams.length > 0) {
    const ids = expiringOf(fold.folds).flatMap((kind) => idsExpiredBy(envelope, kind));
    const keys = ids.map((id) => scopedKey(tenantOf(id), unscopedId(id)));
    return { ...streamVersionOf(event), event, step: undefined, appends, expired: { keys, streams } };
  }
  const step = stepOrFailure(fold, envelope);
  if (!step && envelope.streamversion === undefined) return undefined;
  const { stream, version } = streamVersionOf(event);
  return { stream, version, event, step, appends };
}

/** Returns the streams that a notice of retention declares deleted, as `streamOf` names them. */
export function streamsExpiredBy({ topic, envelope }: Pick<LogRecord, 'topic' | 'envelope'>): string[] {
  return expiryIn(envelope)?.streams.map((stream) => streamOf(topic, stream, envelope.tenant)) ?? [];
}

/** Returns an event's place. One that the relay derived has no version, and counts as a stream of its own, by its id. */
export function streamVersionOf({
  topic,
  envelope,
}: Pick<LogRecord, 'topic' | 'envelope'>): Pick<Intent, 'stream' | 'version'> {
  const { streamversion: version, subject, id, tenant } = envelope;
  if (version !== undefined) return { stream: streamOf(topic, subject, tenant), version };
  return { stream: storableName(`${topic}#${id}`), version: 1 };
}

/**
 * Returns an event's effect on its row. An error is deferred until the effect is applied, so that earlier events are
 * still folded, and a duplicate is skipped without failing.
 */
export function stepOrFailure(fold: Fold, envelope: LogRecord['envelope']): Step | undefined {
  try {
    return fold.stepOf(envelope);
  } catch (error) {
    return {
      key: '',
      apply() {
        throw error;
      },
    };
  }
}

/** Folds events in order, each once, up to the first that fails. `known` has their rows and streams, and stays as it is. */
export function foldIntents(intents: readonly (Intent | undefined)[], known: Known, { opens = true } = {}): Folded {
  const rows = new BatchRows(known, opens);
  const entries = new BatchEntries();
  const streams = new Map<string, number>();
  const tally: Omit<Folded, 'rows' | 'streams' | 'kept' | 'entries'> = { count: 0, applied: 0, duplicates: 0 };
  const take = ({ stream, version, event, step, appends, expired }: Intent): void => {
    if (version <= (streams.get(stream) ?? known.streams.get(stream) ?? 0)) return void (tally.duplicates += 1);
    if (step) {
      if (appends) entries.apply(step);
      else rows.apply({ event, step });
      tally.applied += 1;
    }
    expired?.keys.forEach((key) => (appends ? entries : rows).remove(key));
    expired?.streams.forEach((each) => streams.set(each, 0));
    streams.set(stream, version);
  };
  try {
    for (const intent of intents) {
      if (intent) take(intent);
      tally.count += 1;
    }
  } catch (error) {
    // A handler that fails may have changed an open row before that.
    if (rows.hasOpened) return foldIntents(intents, known, { opens: false });
    tally.error = error;
  }
  return {
    ...tally,
    ...rows.toChanges(),
    entries: entries.toChanges(),
    streams: [...streams]
      .map(([key, after]) => ({ key, before: known.streams.get(key) ?? 0, after }))
      .filter(({ before, after }) => before + after > 0),
  };
}

/**
 * Folds records into rows that are kept in memory, as a view does into its store: for tests and audits.
 * @returns `known`, which it has changed
 * @throws what the first event that cannot be folded throws; `known` then has the events before it
 */
export function foldRecords(
  fold: Fold,
  records: readonly Pick<LogRecord, 'topic' | 'envelope'>[],
  known: Known = { rows: new Map(), streams: new Map() },
): Known {
  const folded = foldIntents(
    records.map((record) => intentOf(fold, record)),
    known,
  );
  for (const { key, after } of folded.streams) known.streams.set(key, after);
  for (const { key, after } of folded.rows) {
    if (after === undefined) known.rows.delete(key);
    else known.rows.set(key, after);
  }
  if (folded.count < records.length) throw folded.error;
  return known;
}

/** Returns the scoped keys of the rows that a record changes. */
export function keysOfIntent(intent: Intent | undefined): string[] {
  return intent?.step ? [intent.step.key] : (intent?.expired?.keys ?? []);
}
