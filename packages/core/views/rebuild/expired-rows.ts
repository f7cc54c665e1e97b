import type { LogRecord } from '@tradewind/log/port.ts';
import {
  findExpiredIds,
  expiringOf,
  servicesReadBy,
  type FindTombstones,
  type Folds,
} from '../../retention/expires-with.ts';
import type { Expiries } from '../../retention/history.ts';
import { intentOf } from '../fold/changes.ts';
import { idOfKey } from '../fold/scope.ts';
import type { Fold } from '../fold/step.ts';
import type { StoredRow } from '../store/port.ts';

const PAGE = 500;

/** Returns those of a view's scoped keys whose saga or aggregate has expired. */
export async function findExpiredKeys(find: FindTombstones, fold: Fold, keys: string[]): Promise<Set<string>> {
  const expired = await findExpiredIds(find, expiringOf(fold.folds), keys.map(idOfKey));
  return new Set(keys.filter((key) => expired.has(idOfKey(key))));
}

/** Leaves out the rows that have expired. A generation has them until it reads their notice. */
export async function* withoutExpired(
  find: FindTombstones,
  fold: Fold,
  rows: AsyncIterable<StoredRow>,
  onExpired?: (keys: string[]) => Promise<void>,
): AsyncIterable<StoredRow> {
  const sift = async (page: StoredRow[]) => {
    const expired = await findExpiredKeys(
      find,
      fold,
      page.map(({ key }) => key),
    );
    if (expired.size > 0) await onExpired?.([...expired]);
    return page.filter(({ key }) => !expired.has(key));
  };
  const page: StoredRow[] = [];
  for await (const row of rows) if (page.push(row) === PAGE) yield* await sift(page.splice(0));
  yield* await sift(page);
}

/** Silences the events of rows that have expired. An open aggregate keeps such events, and they would bring half a row back. */
export async function silenceExpired(find: FindTombstones, fold: Fold, records: LogRecord[]): Promise<LogRecord[]> {
  const keys = records.map((record) => intentOf(fold, record)?.step?.key ?? '');
  const expired = await findExpiredKeys(find, fold, keys);
  return records.map((record, at) => (expired.has(keys[at] ?? '') ? silence(record) : record));
}

/** Returns a record that no handler takes, and that still advances its partition and its stream. */
function silence(record: LogRecord): LogRecord {
  return { ...record, envelope: { ...record.envelope, type: 'tradewind.engine.expired.v1', data: {} } };
}

/** Says why a build would lack what the rows have had, if they outlive their events and some of those are gone. */
export async function findShrinking(
  expiries: Expiries | undefined,
  folds: Folds | undefined,
): Promise<string | undefined> {
  if (!folds || !expiries) return undefined;
  for (const service of servicesReadBy(folds))
    if (await (folds.expiresWith === 'never' ? expiries.hasBegun(service) : expiries.hasOutlived?.(service, folds)))
      return `Events of ${service} have expired, so ${folds.subject} would be built without them. Accept the differences to build it anyway.`;
  return undefined;
}
