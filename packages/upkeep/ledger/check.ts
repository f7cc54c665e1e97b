import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { isViewGroup } from '@tradewind/log/view-groups.ts';
import { findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Acknowledgement, OpenBreach } from './acknowledgements/list.ts';
import { BreachSieve } from './acknowledgements/sieve.ts';
import type { Audit, AuditContext, AuditRun, Finding } from './audit.ts';
import { Breaches } from './breaches.ts';
import type { CheckResult, InvariantResult } from './check-result.ts';
import { begin, type Continuing } from './continuing/begin.ts';
import { openExpiry } from './expiry.ts';
import { defaultSummary } from './format.ts';
import { gatherPartner, gatherStore, gatherTopic, type Listener } from './gather.ts';
import { acknowledged } from './general/acknowledged.ts';
import { ActionsByHand } from './general/by-hand.ts';
import { deferredStartsAreMade } from './general/deferred-starts.ts';
import { LogHoldsEvents } from './general/log-holds-events.ts';
import { personalKeysExist } from './general/personal-keys.ts';
import { projectionsFollowLog } from './general/projections.ts';
import { Reactions } from './general/reactions.ts';
import { Sagas } from './general/sagas/sagas.ts';
import { schedulesGoOn } from './general/schedules.ts';
import { Streams } from './general/streams.ts';
import { valuesAreUnique } from './general/unique-values.ts';
import { viewsEqualFold } from './general/views/views.ts';
import { PartnerProgress } from './partners/progress.ts';
import { findScope } from './partners/scope.ts';
import { ReadingProgress, type OnProgress } from './reading-progress.ts';
import type { LedgerSources } from './sources.ts';
import { States } from './states.ts';
import { countBacklogsIn } from './waiting-commands.ts';

/** How much later than its timestamp an event may be committed, including the skew between two machines' clocks. */
const MARGIN_MS = 30_000;

export interface CheckOptions extends Continuing {
  /** Epoch milliseconds at which the reading begins; Infinity when nothing runs any more. */
  now: number;
  /** Ids that clients were told are accepted. Called before anything is read. */
  acknowledged?: (() => Iterable<string>) | undefined;
  /** The storage for this check's states. Default: all in memory. If it has a file, the check goes on from the last one. */
  states?: States;
  /** The breaches that people have settled. */
  acknowledgements?: readonly Acknowledgement[] | undefined;
  /** Called with each unacknowledged breach, up to about `MAX_ACKNOWLEDGED` for each invariant. */
  onBreach?: ((breach: OpenBreach) => void) | undefined;
  /** Called with a short description whenever the check begins another phase, or has read more. */
  onProgress?: OnProgress | undefined;
}

/**
 * Checks the general invariants and those that the system declares. Everything is read once, in the order in which data
 * flows: ids that clients were told are accepted, stores, log, views. So data that moves on during the check is either
 * found at a later stage, or was seen waiting at an earlier one.
 * @throws CodedError `declaration-invalid`, and what a source throws when it does not answer.
 */
export async function check(system: System, sources: LedgerSources, options: CheckOptions): Promise<CheckResult> {
  const { now, states = new States() } = options;
  const shown = new ReadingProgress(options.onProgress);
  const { audits, partners, ...unchecked } = await findScope(system, auditsOf(system), sources);
  const readEach = inTurn(inReadingOrder(system, audits), shown.begin);
  const { last, next, reading } = states.file
    ? await begin({ system, audits, file: states.file }, sources, options)
    : {};
  await shown.estimate(system, sources.log, last);
  // The margin counts twice: for data that was uncommitted at the last check, and for data too recent to judge then.
  const continuedSince = last && Math.floor(last.at - 2 * MARGIN_MS);
  const expiry = await openExpiry(system, sources, now);
  const contextOf = (owner: string): AuditContext => ({
    ...sources,
    tasks: countBacklogsIn(system, sources),
    system,
    expiry,
    continuedSince,
    table: () => states.table(),
    keep: (name) => states.keep(`${name} of ${owner}`),
    breaches: () => new Breaches(states.table()),
    predatesCheck: (at) => at < now - MARGIN_MS,
    sagaProgress: (id) => sagas.progressOf(id),
    haveCaughtUp: (services, at) => progress.haveCaughtUp(services, at),
    *unsettledSagas() {
      yield* sagas.unsettled();
      yield* reactions.unsettled.entries();
    },
  });
  const context = contextOf('the ledger');
  const sagas: Sagas = new Sagas(context);
  const reactions: Reactions = new Reactions(context);
  const progress: PartnerProgress = new PartnerProgress(partners, context);
  const streams = new Streams(context);
  const log = new LogHoldsEvents(streams, context);
  const declared = audits.map((each, index) => ({ ...each, run: each.begin(contextOf(`invariant ${index + 1}`)) }));
  const judgesIds = !declared.some(({ run }) => run.on?.acknowledged);
  const general: AuditRun[] = [
    log,
    acknowledged(streams, context, judgesIds),
    sagas,
    reactions,
    schedulesGoOn(context),
    viewsEqualFold(context, shown.count),
    projectionsFollowLog(context),
    valuesAreUnique(context),
    personalKeysExist(context),
    await deferredStartsAreMade(context),
  ];
  const byHand = new ActionsByHand(context);
  const listeners = [...listenersOf([streams, progress, ...general], declared), byHand, shown];
  const gathering = { sources, listeners, last, next, responsesSince: continuedSince };

  showAcknowledged(options, listeners);
  await progress.beforeStores();
  await reactions.beforeStores();
  await sagas.beforeStores(sources, last);
  await readEach('the store', (each) => gatherStore(each, gathering));
  // A saga that had ended by now has got its answers from these topics, so they show all its effects.
  for (const each of partners) {
    shown.begin(`reading the log of ${each.service}`);
    const ofEvents = { ...gathering, listeners: listenersOf([sagas, reactions], declared) };
    for (const type of await gatherPartner(each, ofEvents, context)) progress.noteUnreadable(each.service, type);
  }
  await sagas.afterStores(sources, last);
  await log.afterStores();
  await readEach('the log', (each) => gatherTopic(each, gathering));
  shown.begin('judging');
  const result = await byHand.addTo(
    await conclude([...general, ...declared.map(({ run }) => run)], context, log, options),
  );
  if (next) states.commit(JSON.stringify(next));
  return { ...result, ...unchecked, ...progress.report(), ...(reading && { reading }) };
}

/** Returns a function that reads something of each service, one after the other, and says so. */
function inTurn(services: DeclaredService[], onProgress: (doing: string) => void) {
  return async (what: string, read: (service: DeclaredService) => Promise<void>) => {
    for (const each of services) {
      onProgress(`reading ${what} of ${each.name}`);
      await read(each);
    }
  };
}

function listenersOf(general: Partial<Listener>[], declared: (Audit & { run: AuditRun })[]): Listener[] {
  return [
    ...general.map(({ on = {}, levels = [] }) => ({ on, levels })),
    ...declared.map(({ run: { on = {} }, from, levels = [] }) => ({
      on,
      levels,
      services: from.map(({ service }) => service),
    })),
  ];
}

function showAcknowledged(options: CheckOptions, listeners: Listener[]): void {
  for (const id of options.acknowledged?.() ?? []) for (const { on } of listeners) on.acknowledged?.(id);
}

function auditsOf({ name, invariants = [] }: System): Audit[] {
  if (invariants.every((each): each is Audit => each.kind === 'audit')) return [...invariants];
  return refuseDeclaration(`the invariants of ${name} must each be made by invariant(…) or audit(…)`);
}

/** Lists the services that have a store, in the order in which they must be read. */
function inReadingOrder({ name, services }: System, audits: Audit[]): DeclaredService[] {
  const [first, second] = new Set(audits.flatMap((each) => each.first?.service ?? []));
  if (second) refuseDeclaration(`the audits of ${name} want both ${first} and ${second} to be read first: choose one`);
  const stores = services.filter(({ needs }) => needs.store);
  return [...stores.filter((each) => each.name === first), ...stores.filter((each) => each.name !== first)];
}

async function conclude(
  runs: AuditRun[],
  context: AuditContext,
  log: LogHoldsEvents,
  { acknowledgements, onBreach }: CheckOptions,
): Promise<CheckResult> {
  const findings: Finding[] = [];
  for (const run of runs) findings.push(...(await run.findings()));
  const repeated = findRepeated(findings.map(({ name }) => name));
  if (repeated) refuseDeclaration(`two invariants are called ${repeated}: rename one`);
  const sieve = new BreachSieve(acknowledgements, onBreach);
  const invariants = ['always', 'settled']
    .flatMap((kind) => findings.filter((each) => each.kind === kind))
    .map((each) => toResult(each, sieve));
  const acknowledgedBreaches = invariants.reduce((sum, { breaches }) => sum + (breaches.acknowledged ?? 0), 0);
  const verdict = {
    holds: invariants.every((each) => each.holds),
    inFlight: Math.max(...invariants.map((each) => each.inFlight)),
    invariants,
    ...(acknowledgedBreaches > 0 && { acknowledgedBreaches }),
  };
  const result = {
    ...verdict,
    parkedRecords: await countParked(context),
    duplicatesDelivered: log.duplicates,
    summary: [],
  };
  const own = runs.flatMap((run) => run.summarize?.(result) ?? []);
  const summary = own.length > 0 ? own.flatMap(({ lines }) => lines) : defaultSummary(result);
  return Object.assign({}, result, ...own.map(({ fields }) => fields), verdict, { summary }) as CheckResult;
}

function toResult(
  { name, says, kind, judged, of, inFlight, waiting, caveat, breaches: all }: Finding,
  sieve: BreachSieve,
): InvariantResult {
  const breaches = sieve.sift(name, all);
  return {
    name,
    says,
    kind,
    ...(caveat && { caveat }),
    holds: breaches.count === 0,
    judged,
    of,
    inFlight,
    ...(waiting && { waiting }),
    breaches,
  };
}

async function countParked(context: AuditContext): Promise<CheckResult['parkedRecords']> {
  const groups = new Map<string, CheckResult['parkedRecords'][number]>();
  const seen = context.table<true>();
  const declared = context.system.services.flatMap(({ needs }) => needs.groups.map(({ name }) => name));
  for await (const { group, key, state } of context.setAside()) {
    // Nothing reads what a replaced version of a view has parked. The new version folds those events from the log.
    if (state !== 'parked' || (isViewGroup(group) && !declared.includes(group))) continue;
    const { keys, records } = groups.get(group) ?? { keys: 0, records: 0 };
    groups.set(group, { group, keys: keys + (seen.get(`${group} ${key}`) ? 0 : 1), records: records + 1 });
    seen.set(`${group} ${key}`, true);
  }
  return [...groups.values()];
}
