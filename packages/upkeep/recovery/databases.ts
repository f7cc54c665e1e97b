import type { Port } from '@tradewind/core/parts/part.ts';
import { KEPT_ASIDE_MS } from '@tradewind/event-store/continuity/bookmark.ts';
import { DatabaseRecovery } from './events/database.ts';
import { markLevel } from './mark.ts';
import type { RecoveryOptions } from './options.ts';
import type { DatabaseReport, RecoveryReport } from './report.ts';
import { Run } from './run.ts';
import { doubtAwaited } from './sagas/awaited-commands.ts';
import { Reconciliation } from './sagas/reconciliation.ts';
import { redoWithdrawals } from './sagas/withdrawn-commands.ts';

/** While services are running, a message younger than this may still be in flight, and does not count as lost. */
export const IN_FLIGHT_MS = 5_000;

/**
 * Brings the databases of a system up to date from the log, and repairs its sagas. No service may run meanwhile, except
 * in a dry run, or as the scope says. A service whose database was written to refuses work until the caller calls `endRecovery`. The recovery
 * can be interrupted at any point, and run again.
 * @throws the signal's reason · CodedError of a port
 */
export async function recoverDatabases(options: RecoveryOptions): Promise<RecoveryReport> {
  const { clock } = options.runtime;
  const startedAt = clock.now();
  let report = await recoverOnce(options, startedAt);
  if (!options.dryRun || options.isAlone) return report;
  // A backlog looks like damage, but running services work it off. So a dry run repeats while the backlog shrinks.
  for (let before = Infinity, left = countBacklog(report); left > 0 && left < before; left = countBacklog(report)) {
    if (await options.isStalled?.()) break;
    before = left;
    await clock.sleep(IN_FLIGHT_MS, options.signal);
    report = await recoverOnce(options, startedAt);
  }
  return report;
}

/**
 * Counts the repairs that may be only a backlog of running services. It is 0 if a database has lost events or sagas.
 */
function countBacklog({ databases, counts, rebuilt }: RecoveryReport): number {
  if (counts.compensated > 0 || databases.some(({ state }) => state !== 'current')) return 0;
  return rebuilt.reduce((sum, { count }) => sum + count, counts.continued + counts['asked-again']);
}

async function recoverOnce(options: RecoveryOptions, startedAt: number): Promise<RecoveryReport> {
  const run = new Run(options);
  for (const { store } of run.storing) run.findings.recall((await markLevel.read(store)).data.reported);
  const compared = run.storing.filter(({ name }) => run.has('databases', name));
  const databases = new Map(compared.map((service) => [service.name, new DatabaseRecovery(run, service)]));
  const all = [...databases.values()];
  for (const database of all) await database.storeLostEvents();

  const begun = all.flatMap(({ begunAt }) => begunAt ?? []);
  const mayRun = isBesideServices(options) && begun.length === 0;
  const complete = all.every((database) => database.complete);
  const sagas = new Reconciliation(run, {
    settledBefore: mayRun ? startedAt - IN_FLIGHT_MS : Infinity,
    begunAt: Math.min(...begun),
    expiredBefore: Math.max(0, ...all.map(({ horizon }) => horizon.before)),
    sinceOf: (service) => databases.get(service)?.since ?? run.startOf(service)?.at ?? -Infinity,
  });
  // Sagas are not repaired while a database has lost events that the log lacks too (`held`): a newer backup may turn
  // up, with the sagas that seem lost now.
  if (complete && !all.some(({ isHeld }) => isHeld)) {
    if (!run.dryRun) await redoWithdrawals(run, listRestored(run, databases));
    await sagas.repair();
    await doubtAwaited(run);
    await review(run, mayRun ? startedAt - IN_FLIGHT_MS : startedAt);
    run.checkSignal();
    for (const database of all) await database.finish();
  }
  const reports = [...databases].map(([name, database]) => database.report(sagas.droppedCommands(name)));
  return { ...toReport(run, reports), complete };
}

/** Returns the earliest time to which each held database may have gone back. A full recovery doubts all of them wholly. */
function listRestored(run: Run, databases: Map<string, DatabaseRecovery>): Map<string, number> {
  const held = [...databases].filter(([name]) => run.has('held', name));
  return new Map(
    held.map(([name, { begunAt, since = 0 }]) => {
      const start = run.startOf(name);
      // A service that lacked no event has served on, so its newest event says nothing of its backup.
      return [name, start ? Math.max(start.at, begunAt === undefined ? 0 : since) : 0];
    }),
  );
}

function isBesideServices({ isAlone, dryRun, scope }: RecoveryOptions): boolean {
  return !isAlone && (dryRun === true || scope?.held.length === 0);
}

async function review(run: Run, settledBefore: number): Promise<void> {
  const { findings, dryRun } = run;
  const sinceOf = (service: string) =>
    (run.has('doubted', service) ? run.startOf(service)?.at : undefined) ?? settledBefore - KEPT_ASIDE_MS.replaced;
  for (const { name: service, hooks, ports } of run.services.filter(({ name }) => run.has('reviews', name)))
    for (const hook of hooks)
      await hook.review?.({
        dryRun,
        settledBefore,
        since: run.options.scope && sinceOf(service),
        events: (of, since) => run.events(of, since),
        isOpen: (port) => ports.adapters?.has(port as Port) === true,
        rebuilt: (what, count) => void (count > 0 && findings.rebuilt.push({ service, what, count })),
        disagrees: (subject, detail) => findings.lost({ kind: 'outside', service, subject, detail }),
      });
}

function toReport({ dryRun, findings }: Run, databases: DatabaseReport[]): RecoveryReport {
  const { sagas, rebuilt, losses, counts } = findings;
  const needed = sagas.length + rebuilt.length > 0 || databases.some(({ state }) => state !== 'current');
  return { dryRun, needed, complete: true, databases, sagas, rebuilt, losses, counts };
}
