import { createHash } from 'node:crypto';
import { isAggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { timesOf } from '@tradewind/core/retention/period.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { ruleIdOf } from '@tradewind/core/unique/rule.ts';
import { partitionName } from '@tradewind/core/views/store/port.ts';
import type { Audit } from '../audit.ts';
import type { Reading } from '../check-result.ts';
import type { LedgerSources } from '../sources.ts';
import type { StateFile } from '../tables.ts';
import type { Checkpoint, LastRecord } from './checkpoint.ts';

/** Raise this when the ledger's own tables change their form or their meaning. */
const FORMAT = 3;

export interface Continuing {
  /** Once the last full check is this old, the next check reads all data again. Default: no limit. */
  fullEveryMs?: number | undefined;
  /**
   * A digest of the system's source files. It detects changes in code that an invariant calls, which the invariant's
   * own source text does not show.
   */
  code?: string | undefined;
  /** The number of deleted tenants. The states of an earlier check have the data of those that were deleted since. */
  deletedTenants?: number | undefined;
}

/** The starting point of a check that has a state file: a full read, or the last check's checkpoint. */
export interface Beginning {
  reading: Reading;
  /** The checkpoint to go on from; absent in a full check. */
  last?: Checkpoint;
  /** The new checkpoint, which this check advances while it reads. */
  next: Checkpoint;
}

/** Decides whether a check can go on from the one in the file. If not, it empties the file, which so loses what has expired too. */
export async function begin(
  { system, audits, file }: { system: System; audits: Audit[]; file: StateFile },
  sources: LedgerSources,
  { now, fullEveryMs = Infinity, code, deletedTenants }: Continuing & { now: number },
): Promise<Beginning> {
  const stamps = (await sources.stamps?.()) ?? {};
  const fresh = {
    invariants: digestOf(system, audits, code),
    at: now,
    fullAt: now,
    stamps,
    deletedTenants,
    stores: {},
    log: {},
  };
  const last = readCheckpoint(file);
  const why =
    findUnresumable(audits) ??
    (last &&
      (findChange(last, fresh, Math.min(fullEveryMs, timesOf(system.retention).periodMs / 4)) ??
        (await findGoneBack(system, last, sources))));
  if (!last || why) {
    file.reset();
    return { reading: { kind: 'full', why: why ?? 'the state file has no check to go on from' }, next: fresh };
  }
  const [since, lastFull] = [new Date(last.at).toISOString(), new Date(last.fullAt).toISOString()];
  const next = { ...fresh, fullAt: last.fullAt, log: { ...last.log } };
  return { reading: { kind: 'continued', since, lastFull }, last, next };
}

function readCheckpoint(file: StateFile): Checkpoint | undefined {
  const text = file.checkpoint();
  return text === undefined ? undefined : (JSON.parse(text) as Checkpoint);
}

function digestOf({ name, services }: System, audits: Audit[], code: string | undefined): string {
  const declared = services.map(({ name: service, contract, parts }) => [
    service,
    Object.values(contract.events).map(({ definition }) => [definition.type, definition.version]),
    parts.map((part) => [
      part.kind,
      part.name,
      ...(isAggregate(part) && part.rules.unique ? [ruleIdOf(part.rules)] : []),
    ]),
  ]);
  const written = audits.map((each) => [each.from.map(({ service }) => service), each.text ?? String(each.begin)]);
  return createHash('sha256')
    .update(JSON.stringify([FORMAT, name, declared, written, code]))
    .digest('base64url');
}

function findUnresumable(audits: Audit[]): string | undefined {
  const index = audits.findIndex(({ resumable }) => !resumable);
  return index < 0 ? undefined : `the audit at place ${index + 1} of the system's invariants is not resumable`;
}

function findChange(last: Checkpoint, fresh: Checkpoint, fullEveryMs: number): string | undefined {
  if (last.invariants !== fresh.invariants) return 'the code of the system or of its invariants has changed';
  const changed = Object.keys(fresh.stamps).find((name) => fresh.stamps[name] !== last.stamps[name]);
  if (changed) return `the database ${changed} was restarted, restored or migrated, or is another one`;
  if ((last.deletedTenants ?? 0) !== (fresh.deletedTenants ?? 0)) return 'a tenant was deleted';
  if (fresh.at < last.at) return 'the clock has gone back';
  return fresh.at - last.fullAt >= fullEveryMs ? 'a full check is due' : undefined;
}

async function findGoneBack(system: System, last: Checkpoint, sources: LedgerSources): Promise<string | undefined> {
  for (const { name } of system.services.filter(({ needs }) => needs.store)) {
    const cursor = last.stores[name];
    if (!cursor) return `the last check could not tell how far it had read the store of ${name}`;
    if (cursor.last && !(await sources.store(name).has?.(cursor.last)))
      return `the store of ${name} has gone back, or was filled anew`;
  }
  for (const record of Object.values(last.log))
    if (record && !(await stillHas(sources.log, record)))
      return `the log has gone back in ${partitionName(record)}, or was filled anew`;
  return undefined;
}

async function stillHas(log: LedgerSources['log'], { topic, partition, offset, id, at }: LastRecord): Promise<boolean> {
  const ends = (await log.ends(topic)).find((each) => each.partition === partition);
  if (!ends || offset < ends.first || offset >= ends.next) return false;
  const [found] = await log.read(topic, partition, offset, 1);
  return found?.offset === offset && found.envelope.id === id && found.at === at;
}
