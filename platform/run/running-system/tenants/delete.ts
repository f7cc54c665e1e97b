import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { FORGOTTEN_WITHIN_MS } from '@tradewind/core/privacy/keyring.ts';
import { enclosingSubjectOf, subjectOfTenant } from '@tradewind/core/privacy/tenant-erasure.ts';
import { isDeletion, type Closure } from '@tradewind/core/tenants/closures.ts';
import { NOTICE_STREAMS, TenantDeleted } from '@tradewind/core/tenants/deletion-events.ts';
import { CLOSED_WITHIN_MS } from '@tradewind/core/tenants/runtime/gate.ts';
import { withoutDeleted } from '@tradewind/core/tenants/runtime/gated-ports.ts';
import { toStoredTenant } from '@tradewind/core/tenants/tenants.ts';
import { findMismatch } from '@tradewind/event-store/continuity/recovery.ts';
import { encode } from '@tradewind/messages/codec.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { describeUnreached } from '../undeclared/out-of-reach.ts';
import { TenantDatabase } from './database.ts';
import { explainUnknown } from './known-names.ts';
import { hasLiveStore, outOfReachOf, type TenantSite } from './site.ts';
import { findStanding, listStandings, type Standing } from './standing.ts';
import { Sweep, type Count } from './sweep.ts';

/** Work in flight may write behind a pass, so passes are repeated until one finds nothing. */
const MAX_PASSES = 6;

export interface DeletionRequest {
  tenant: string;
  by: string;
  dryRun?: boolean | undefined;
  abandonSagas?: boolean | undefined;
  /** Is called before the first change. */
  onBegin?(): void;
}

export interface DeletionReport {
  tenant: string;
  dryRun: boolean;
  /** When the deletion began, or the time of the dry run. */
  at: string;
  /** Why the deletion would be refused. */
  obstacles: string[];
  openSagas: number;
  /** What this run has deleted, or would delete. */
  counts: Count[];
  /** The rows that stay, and have the tenant's name. */
  mentions: Count[];
  /** Why the system's own databases may still have rows of the tenant. Tables that are marked as shared do not count. */
  left: string[];
  /** The places elsewhere that may have its data. */
  outOfReach: string[];
  /** How many of the tenant's people were erased before. The journal of erasures keeps their ids. */
  erasedPeople: number;
  hasKeyStore: boolean;
  hasKafka: boolean;
}

/**
 * Deletes a tenant beside the running services, or goes on with its deletion.
 * @throws Error in one line, or the reason of the site's signal
 */
export async function deleteTenant(site: TenantSite, request: DeletionRequest): Promise<DeletionReport> {
  const { tenant, by, dryRun = false } = request;
  const counting = () => new Sweep(site, tenant, 'count');
  const standing = await findStanding(site, tenant);
  const begun = standing && isDeletion(standing) ? standing : undefined;
  const closure = begun ?? { tenant, state: 'deleting', by, at: new Date().toISOString() };
  let { counts } = await counting().everything();
  const { total: openSagas } = await counting().openSagas();
  const obstacles = await findObstacles(site, request, { standing, counts, openSagas });
  if (obstacles.length === 0) obstacles.push(...(await tryOwnTables(site, tenant)));
  if (!dryRun) {
    if (obstacles[0]) throw new Error(obstacles[0]);
    request.onBegin?.();
    counts = await purge(site, [closure]);
    await announceDeletions(site);
  }
  return {
    tenant,
    dryRun,
    at: closure.at,
    obstacles,
    openSagas,
    counts,
    ...(await findLeft(site, tenant)),
    ...(await describeRest(site, tenant)),
  };
}

async function findObstacles(
  site: TenantSite,
  { tenant, abandonSagas }: DeletionRequest,
  { standing, counts, openSagas }: { standing: Standing | undefined; counts: Count[]; openSagas: number },
): Promise<string[]> {
  const ofKeys = await checkKeyStore(site, tenant, standing);
  if (standing && isDeletion(standing)) return ofKeys;
  return [
    counts.length === 0 && (await explainUnknown(site, tenant)),
    ...ofKeys,
    standing?.pendingIn.length !== 0 && `${tenant} is still served: run \`tradewind tenants suspend ${tenant}\` first`,
    openSagas > 0 &&
      !abandonSagas &&
      `${tenant} has open sagas (${openSagas}): let them end, cancel them, or delete them as they are with --abandon-sagas`,
  ].filter((each) => each !== false);
}

/** A part that was removed, or a setting, may have sealed values of which the declaration says nothing. */
async function checkKeyStore(site: TenantSite, tenant: string, standing: Standing | undefined): Promise<string[]> {
  if (site.keys || standing?.state === 'deleted') return [];
  const seals =
    site.system.services.some(({ personal }) => personal?.fields.some(({ setting }) => setting === undefined)) ||
    (await new Sweep(site, tenant, 'count').sealedEvents()).total > 0;
  if (seals) return ['the personal keys must be deleted too: set PERSONAL_KEYS_URL to their store'];
  // Without Kafka, only the key store has a record of the deletion that a restore does not take back.
  return site.reach.topology === 'embedded' && !(standing && isDeletion(standing))
    ? [
        `a restore of the database would bring ${tenant} back: set PERSONAL_KEYS_URL to a store outside of it, for this command and for the services`,
      ]
    : [];
}

async function findLeft(
  site: TenantSite,
  tenant: string,
): Promise<Pick<DeletionReport, 'mentions' | 'left' | 'outOfReach'>> {
  const sweep = await new Sweep(site, tenant, 'count').mentions('others');
  const named = sweep.counts.map(
    ({ place, what }) => `${what} in ${place} has rows with its name: delete those that are its own`,
  );
  const { counts: mentions } = await sweep.mentions('shared');
  return { mentions, left: [...named, ...site.unreached.map(describeUnreached)], outOfReach: outOfReachOf(site) };
}

async function tryOwnTables({ services }: TenantSite, tenant: string): Promise<string[]> {
  const obstacles: string[] = [];
  for (const service of services)
    obstacles.push(...(await TenantDatabase.with(service.url, tenant, (database) => database.tryOwnTables(service))));
  return obstacles;
}

async function describeRest({ system, keys, reach }: TenantSite, tenant: string) {
  const own = subjectOfTenant(toStoredTenant(system.tenants, tenant));
  const erased = ((await keys?.erasures()) ?? []).filter(({ subject }) => enclosingSubjectOf(subject) === own);
  return { erasedPeople: erased.length, hasKeyStore: keys !== undefined, hasKafka: reach.topology !== 'embedded' };
}

/** Puts deletions on record, waits until no process works for their tenants, and deletes all that those have. */
export async function purge(site: TenantSite, deletions: Closure[]): Promise<Count[]> {
  const { system, services, signal } = site;
  if (deletions.length === 0) return [];
  for (const closure of deletions) await record(site, closure);
  // A process that has not heard of the erasure would take a discarded key for a lost one.
  const maySeal =
    system.services.some(({ personal }) => personal) || services.some(({ undeclared }) => undeclared === 'not-loaded');
  await sleep(maySeal ? FORGOTTEN_WITHIN_MS : CLOSED_WITHIN_MS, undefined, {
    signal,
  });
  const counts: Count[] = [];
  for (const closure of deletions) {
    counts.push(...(await sweepUntilClean(site, closure.tenant)));
    for (const { closures } of services) await closures.advance({ ...closure, state: 'deleted' });
  }
  return counts;
}

async function record({ system, services, keys }: TenantSite, { tenant, by, at }: Closure): Promise<void> {
  for (const { closures } of services) await closures.advance({ tenant, by, at, state: 'deleting' });
  await keys?.erase([{ subject: subjectOfTenant(toStoredTenant(system.tenants, tenant)), by, at }]);
}

async function sweepUntilClean(site: TenantSite, tenant: string): Promise<Count[]> {
  const sweep = new Sweep(site, tenant, 'delete');
  for (let pass = 0; pass < MAX_PASSES; pass += 1) {
    const before = sweep.total;
    if ((await sweep.everything()).total === before) return sweep.counts;
  }
  throw new Error(`something goes on writing rows of ${tenant}: find it, and stop it`);
}

/**
 * Publishes `TenantDeleted` on each topic that lacks it. A store that disagrees with its log takes no event, and gets
 * its notices from `recover`.
 */
export async function announceDeletions(site: TenantSite): Promise<void> {
  const deleted = (await listStandings(site)).filter(({ state }) => state === 'deleted');
  for (const {
    declared: { name: service, tenants },
    store,
    log,
  } of deleted.length > 0 ? site.services.filter(hasLiveStore) : []) {
    if (!store || !log) continue;
    const ids = await store.findEventIds(
      deleted.map(({ tenant }) => ({ stream: NOTICE_STREAMS + tenant, version: 1 })),
    );
    const due = deleted.filter((_, at) => ids[at] === undefined);
    if (due.length === 0 || (await findMismatch({ service, store, log: withoutDeleted(log, deleted, tenants) })))
      continue;
    for (const closure of due) await store.append([toNotice(service, closure)]);
  }
}

function toNotice(service: string, { tenant, by, at }: Closure) {
  const [id, stream] = [randomUUID(), NOTICE_STREAMS + tenant];
  const stamp = {
    id,
    source: sourceOf(service),
    partitionkey: stream,
    correlationid: stream,
    causationid: id,
    now: Date.now(),
  };
  return {
    stream,
    expected: 0,
    events: [encode(TenantDeleted.definition, { tenant, by, at }, { ...stamp, authtype: 'system' })],
  };
}
