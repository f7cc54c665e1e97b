import { setTimeout as sleep } from 'node:timers/promises';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { formatCheckResult } from '@tradewind/upkeep/ledger/format.ts';
import { IN_FLIGHT_MS } from '@tradewind/upkeep/recovery/databases.ts';
import type { SystemReport } from '@tradewind/upkeep/recovery/system/report.ts';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { Orders } from '../harness/orders.ts';
import { STORES, type Case, type Outcome } from './case.ts';
import type { CommandLine, Ended } from './command-line.ts';
import { Customer } from './customer.ts';
import { countEventsBefore, countEventsSince, digestTables, findChangedTables } from './databases.ts';
import { findLost, judge, type Evidence } from './judge.ts';
import { reachFolder, type Reach } from './reach.ts';

/**
 * The least time that the load goes on between the restore and `recover`. It is long enough for a service that missed
 * the restore to sell a unit of the scarce product twice.
 */
const EXPOSED_MS = 1_500;
const NOTICED_WITHIN_MS = 60_000;
const CASE_WITHIN_MS = 600_000;

interface DrillOptions {
  perSecond: number;
  say?: (step: string) => void;
}

/**
 * Plays one case on the running shop: backup, more orders, the loss, `recover`, and the checks.
 * @param options `perSecond`: the rate of orders; `say` is told of each step that has ended
 */
export async function drill<Site extends { folder: string; reach?: Reach }>(
  site: Site,
  played: Case<Site>,
  { perSecond, say = () => undefined }: DrillOptions,
): Promise<Outcome> {
  const reach = site.reach ?? reachFolder(site.folder);
  const orders = new Orders(reach.gateway, await reach.tradewind.token());
  const late = setTimeout(() => orders.client.close(), CASE_WITHIN_MS);
  const run = new Drill(site, reach, played, orders);
  try {
    await run.play({ perSecond, say });
  } catch (error) {
    run.outcome.problems.push(error instanceof Error ? error.message : String(error));
  } finally {
    clearTimeout(late);
    await orders.client.close();
  }
  return { ...run.outcome, orders: orders.accepted.size };
}

class Drill<Site> {
  readonly outcome: Omit<Outcome, 'orders'>;
  readonly #site: Site;
  readonly #reach: Reach;
  readonly #case: Case<Site>;
  readonly #orders: Orders;
  readonly #customer: Customer;
  readonly #tradewind: CommandLine;
  /** The event stores that this case restores from a backup. */
  readonly #behind: string[];

  constructor(site: Site, reach: Reach, played: Case<Site>, orders: Orders) {
    this.#site = site;
    this.#reach = reach;
    this.#case = played;
    this.#orders = orders;
    this.#customer = new Customer(orders);
    this.#tradewind = reach.tradewind;
    this.#behind = STORES.filter((store) => played.lost.includes(store));
    const figures = {
      noticedMs: undefined,
      recovered: 0,
      emptied: 0,
      compensated: 0,
      lostOrders: 0,
      lostCharges: 0,
      recoverMs: 0,
    };
    this.outcome = { name: played.name, ...figures, problems: [] };
  }

  async play({ perSecond, say }: Required<DrillOptions>): Promise<void> {
    const endLoad = await this.#customer.start(perSecond);
    const lose = await this.#case.prepare(this.#site);
    const backedUpAt = new Date();
    say('saved');
    await this.#customer.buyUp();
    await lose();
    say('lost');
    const acknowledged = [...this.#orders.accepted.values()];
    const retrying = this.#customer.retry(acknowledged);
    retrying.catch(() => undefined); // It is awaited after the recovery.
    await this.#checkHold(backedUpAt);
    say('held');
    const report = await this.#recover(backedUpAt);
    say('recovered');
    await Promise.all([endLoad(), retrying]);
    await this.#customer.retry(acknowledged);
    say('served');
    await this.#checkEnd(report);
  }

  #expect(holds: boolean, problem: string): void {
    if (!holds) this.outcome.problems.push(problem);
  }

  /** Checks that each service that has lost data is unready, reports the loss as its reason, and writes no event. */
  async #checkHold(backedUpAt: Date): Promise<void> {
    const lostAt = performance.now();
    const isLog = this.#case.lost.includes('log');
    const [held, reason] = isLog ? [STORES, 'log-behind-store'] : [this.#behind, 'store-behind-log'];
    // While all services work, `recover` takes what is younger than this for work in flight.
    if (held.length === 0) return sleep(IN_FLIGHT_MS);
    if (this.#case.isHidden) return sleep(EXPOSED_MS);
    const isHeld = () => this.#findHeld(held, reason).then((found) => held.every((service) => found.includes(service)));
    await waitUntil(`${held.join(', ')} to be unready with ${reason}`, isHeld, { withinMs: NOTICED_WITHIN_MS }).then(
      () => (this.outcome.noticedMs = performance.now() - lostAt),
      (error: Error) => this.outcome.problems.push(error.message),
    );
    // A store may safely write events until it detects that the log has lost data. A store that was itself restored
    // from a backup must write none at all.
    const since = isLog ? new Date() : backedUpAt;
    await sleep(EXPOSED_MS);
    const { code, processes = [] } = await this.#tradewind.status();
    this.#expect(code !== 0 && JSON.stringify(processes).includes(reason), `tradewind status does not show ${reason}.`);
    for (const service of held) {
      const written = await countEventsSince(this.#reach, service, since);
      this.#expect(written === 0, `${service} has written ${written} events before the recovery.`);
    }
  }

  /** Asks the processes of these services which of their services are unready for this reason. */
  async #findHeld(services: string[], reason: string): Promise<string[]> {
    return (await this.#reach.readReports(services))
      .flatMap((report) => Object.entries(report.services))
      .filter(([, { ready, missing }]) => !ready && missing.some((each) => each.reason.startsWith(reason)))
      .map(([service]) => service);
  }

  async #recover(backedUpAt: Date): Promise<SystemReport> {
    const { first } = this.#case;
    const [stores, now] = [this.#behind, new Date()];
    const had = await countEventsBefore(this.#reach, stores, now);
    const foreseen = first === 'dry-run' ? await this.#dryRun() : undefined;
    const isInterrupted = first === 'SIGINT' || first === 'SIGKILL';
    if (isInterrupted) await this.#interrupt(first, backedUpAt);
    const begun = performance.now();
    const report = readReport(await this.#runRecover(), [0, 1]);
    const recoverMs = performance.now() - begun;
    // The events are counted in the stores, since the report omits those that an interrupted run had recovered.
    const recovered =
      stores.length > 0 ? (await countEventsBefore(this.#reach, stores, now)) - had : countRecovered(report);
    const emptied = report.topics.flatMap(({ replaced }) => replaced).length;
    Object.assign(this.outcome, { recovered, emptied, compensated: report.counts.compensated, recoverMs });
    for (const each of isInterrupted ? [] : [foreseen ?? report, report])
      this.#expect(
        countRecovered(each) === recovered,
        `A report counts ${countRecovered(each)} events, and ${recovered} came back.`,
      );
    this.#expect(!isInterrupted || report.needed, 'The interrupted run has left nothing to do.');
    this.#expect(!this.#case.losesSagas || report.counts.compensated > 0, 'No saga was compensated.');
    this.#checkExtent(report);
    return report;
  }

  #checkExtent({ extent, held }: SystemReport): void {
    if (this.#case.lost.includes('log') || this.#case.isFull) return;
    const others = extent === 'short' ? held.filter((service) => !this.#behind.includes(service)) : ['all services'];
    this.#expect(others.length === 0, `The recovery has held ${others.join(', ')}.`);
  }

  #runRecover(): Promise<Ended> {
    const run = () => this.#tradewind.recover(...(this.#case.isFull ? ['--full'] : [])).ended;
    return this.#case.recover?.(this.#site, run) ?? run();
  }

  /**
   * Checks that a dry run finds work, and changes no row. All services with a store refuse work until the recovery, so
   * the shop itself changes no rows meanwhile.
   */
  async #dryRun(): Promise<SystemReport> {
    const digest = () => digestTables(this.#reach);
    let before = await digest();
    const isAtRest = async () => findChangedTables(before, (before = await sleep(1_000).then(digest))).length === 0;
    await waitUntil('the databases to come to rest', isAtRest);
    const report = readReport(await this.#tradewind.recover('--dry-run').ended, [3]);
    const changed = findChangedTables(before, await digest());
    this.#expect(changed.length === 0, `The dry run has changed ${changed.join(', ')}.`);
    this.#expect((await this.#tradewind.status()).code === 1, 'The dry run has ended the hold.');
    return report;
  }

  /** Starts `recover`, and sends it a signal as soon as it has copied events back into one store. */
  async #interrupt(signal: NodeJS.Signals, backedUpAt: Date): Promise<void> {
    const running = this.#tradewind.recover();
    const hasBegun = async () => (await countEventsSince(this.#reach, this.#behind[0]!, backedUpAt)) > 0;
    await waitUntil('recover to take events back', hasBegun, { everyMs: 20 }).finally(() => running.kill(signal));
    const { end, err } = await running.ended;
    this.#expect(end === (signal === 'SIGINT' ? 130 : signal), `recover ended with ${end} after ${signal}: ${err}`);
  }

  async #checkEnd(report: SystemReport): Promise<void> {
    await waitUntil('every service to be ready', async () => (await this.#tradewind.status()).code === 0, {
      everyMs: 500,
    });
    await this.#customer.waitUntilSettled();
    const charges = await this.#acknowledgeLostCharges(await this.#tradewind.checkLedger([]), report);
    const evidence: Evidence = { ...(await this.#customer.testify()), ...readLosses(report, this.#behind) };
    const lost = findLost(evidence);
    Object.assign(this.outcome, { lostOrders: lost.length, lostCharges: charges });
    this.outcome.problems.push(...judge(evidence));
    const ids = evidence.requests.flatMap(({ orderId, retried }) => [orderId, ...retried]);
    const verdict = await this.#tradewind.checkLedger(ids.filter((id) => !lost.includes(id)));
    this.#expect(verdict.holds && verdict.inFlight === 0, `The ledger does not hold:\n${formatCheckResult(verdict)}`);
  }

  /**
   * Acknowledges the breaches that no recovery can repair: charges that the provider's own records have lost, if
   * `recover` has reported them.
   * @returns the number of these charges
   */
  async #acknowledgeLostCharges({ invariants }: CheckResult, { losses }: SystemReport): Promise<number> {
    const book = invariants.find(({ name }) => name === 'provider-book-agrees');
    if (!this.#case.lost.includes('provider') || book?.holds !== false) return 0;
    const named = [...this.#orders.accepted.keys()].filter((orderId) =>
      losses.some(({ kind, subject }) => kind === 'outside' && subject.endsWith(orderId)),
    );
    if (named.length > 0) await this.#tradewind.acknowledge(book.name, named, 'The provider has lost the charge.');
    return named.length;
  }
}

function readReport({ end, out, err }: Ended, expected: Ended['end'][]): SystemReport {
  if (!expected.includes(end)) throw new Error(`recover ended with ${end}: ${err}`);
  return JSON.parse(out) as SystemReport;
}

function countRecovered({ databases, topics }: SystemReport): number {
  const counts = [...databases.map(({ recovered }) => recovered.events), ...topics.map(({ missing }) => missing)];
  return counts.reduce((sum, count) => sum + count, 0);
}

function readLosses({ losses, databases }: SystemReport, behind: string[]): Pick<Evidence, 'namedLost' | 'knownUntil'> {
  const until = databases.find(({ service }) => service === 'orders' && behind.includes(service))?.knownUntil;
  const sagas = losses.filter(({ kind }) => kind === 'saga');
  return {
    namedLost: new Set(sagas.map(({ subject }) => subject.replace(/^saga-/, ''))),
    knownUntil: until === undefined ? Infinity : Date.parse(until),
  };
}
