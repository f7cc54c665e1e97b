import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import type { Mark } from '@tradewind/event-store/continuity/checkpoint.ts';
import type { GroupConsumer } from '../consumers/consumer.ts';
import { restoreInbox, rewindGroup } from '../consumers/rewind.ts';
import { IN_FLIGHT_MS, recoverDatabases } from '../databases.ts';
import { replayReactions, withReplayed, type Replay } from '../reactions/replay.ts';
import type { RecoveryReport } from '../report.ts';
import { waitUntilDrained } from '../sagas/waiting-commands.ts';
import type { Members } from '../system/members.ts';
import { watchOf, type SystemRecoveryOptions } from '../system/options.ts';
import {
  advancePositions,
  listLagging,
  listReplaced,
  noteLostReceipts,
  queuesOfSagas,
  dateReplacement,
} from '../system/replacements.ts';
import type { SystemReport } from '../system/report.ts';
import { isRestored, type DiagnosedStore } from './diagnose.ts';
import { conclude, hold, release } from './hold.ts';
import { toSystemReport, type Outcome } from './report.ts';
import { MAX_LAG_MS, type Scope } from './scope.ts';

/** The recovery waits this long for participants to handle the commands that it could not read. */
const DRAINED_WITHIN_MS = 30_000;

/** Repairs the restored services from their bookmarks on, while the others serve. README.md says why that is enough. */
export async function recoverShortly(
  options: SystemRecoveryOptions,
  members: Members,
  stores: DiagnosedStore[],
): Promise<SystemReport> {
  const recovery = new ShortRecovery(options, members, stores);
  const outcome = await (options.dryRun ? recovery.foresee() : recovery.repair());
  const report = toSystemReport(outcome, stores, members.consumers);
  return { ...report, dryRun: options.dryRun ?? false, replaced: await listReplaced(stores) };
}

class ShortRecovery {
  readonly #options: SystemRecoveryOptions;
  readonly #members: Members;
  readonly #stores: DiagnosedStore[];
  readonly #restored: DiagnosedStore[];
  readonly #doubted: string[];
  /** The services whose lost sagas may have commands that the recovery has not seen. */
  readonly #draining: Set<string>;
  readonly #isAlone: boolean;

  constructor(options: SystemRecoveryOptions, members: Members, stores: DiagnosedStore[]) {
    this.#options = options;
    this.#members = members;
    this.#stores = stores;
    this.#restored = stores.filter(isRestored);
    this.#doubted = namesOf(stores.filter(({ aside }) => aside));
    this.#draining = new Set(namesOf(stores.filter(({ aside }) => aside?.state === 'draining')));
    this.#isAlone = !options.dryRun && !options.stopServices;
  }

  async foresee(): Promise<Outcome> {
    const scope = { held: namesOf(this.#restored), databases: namesOf(this.#stores), sagas: this.#doubted };
    return { passes: [await this.#pass({ ...scope, reviews: this.#listReviewed() }, true)] };
  }

  async repair(): Promise<Outcome> {
    const passes = this.#restored.length > 0 ? [await this.#repairHeld()] : [];
    if (passes.some(({ databases }) => databases.some(({ state }) => state === 'held'))) return { passes };
    const resent = await replayReactions(this.#options, this.#members, this.#listResent());
    const backlog = await this.#awaitAnswers();
    passes.push(withReplayed(await this.#repairRunning(), resent));
    // A later run would not name these losses again, so a failure must not take the report away.
    const failure = await this.#conclude(backlog).catch(errorMessage);
    return { passes, backlog, failure };
  }

  async #conclude(backlog: string[]): Promise<undefined> {
    for (const each of this.#stores.filter((store) => isRestored(store) || this.#draining.has(store.service))) {
      // A participant of another release may answer even later, so the next recovery looks at the sagas again.
      const state = backlog.length > 0 ? 'draining' : 'suspect';
      await conclude(each, this.#hasSagas(each.service) ? state : undefined, this.#now());
    }
  }

  /** Does all that needs the restored services held, and no more. */
  async #repairHeld(): Promise<RecoveryReport> {
    const held = namesOf(this.#restored);
    this.#options.onRepair?.();
    this.#say(`Holding ${held.join(', ')} for the repair. No other service is stopped.`);
    const ends = new Map<DiagnosedStore, Mark[]>();
    for (const each of this.#restored) ends.set(each, await hold(each, this.#now()));
    await advancePositions(this.#restored, await listLagging(this.#restored));
    for (const each of this.#restored) await this.#rewind(each);
    const onUnread = () => held.forEach((service) => this.#draining.add(service));
    const report = await this.#pass({ held, databases: held, sagas: held, reviews: held, onUnread }, false);
    // The sagas are not repaired while any of the databases has lost events for good, so all of them wait for a person.
    if (report.databases.some(({ state }) => state === 'held')) return report;
    const rewound = this.#members.consumers.filter(({ service }) => held.includes(service));
    const replayed = await replayReactions(
      this.#options,
      this.#members,
      rewound.map((each) => this.#toReplay(each)),
    );
    await noteLostReceipts(this.#restored, this.#options);
    for (const each of this.#restored) if (each.replacedAt === undefined) await dateReplacement(each, this.#now());
    for (const [each, marks] of ends) await release(each, marks, this.#now());
    this.#say(`The hold of ${held.join(', ')} has ended.`);
    return withReplayed(report, replayed);
  }

  /** Lists the consumers whose commands a restored service may have lost. */
  #listResent(): Replay[] {
    return this.#members.consumers.flatMap((consumer) => {
      const receiver = this.#restored.find(({ service }) => consumer.effectsIn?.includes(service));
      return receiver ? [{ ...this.#toReplay(consumer), resendsSince: receiver.start.at - MAX_LAG_MS }] : [];
    });
  }

  #toReplay(consumer: GroupConsumer): Replay {
    const own = this.#restored.find(({ service }) => service === consumer.service);
    return { consumer, forgottenSince: own?.start.at ?? Infinity };
  }

  async #rewind({ service, start: { at, bookmark, marks } }: DiagnosedStore): Promise<void> {
    const watch = { ...watchOf(this.#options, 'rewind', service), clock: this.#options.runtime.clock };
    const since = Math.max(0, at - MAX_LAG_MS);
    for (const consumer of this.#members.consumers.filter((each) => each.service === service && !each.positions)) {
      await restoreInbox(consumer, since, watch, marks);
      for (const topic of consumer.topics)
        await rewindGroup(consumer, { topic, since, refilled: false, bookmark }, watch);
    }
  }

  /**
   * Gives running participants time to answer the commands of lost sagas.
   * @returns the queues in which such commands may still wait.
   */
  async #awaitAnswers(): Promise<string[]> {
    const {
      runtime: { clock },
      signal,
    } = this.#options;
    const queues = queuesOfSagas(this.#options, [...this.#draining]);
    if (this.#isAlone) return queues.map(({ queue }) => queue);
    if (![...namesOf(this.#restored), ...this.#draining].some((service) => this.#hasSagas(service))) return [];
    this.#say('Waiting for late answers to the sagas.');
    const backlog = await Promise.all(
      queues.map(async ({ tasks, queue }) =>
        (await waitUntilDrained(tasks, queue, { clock, signal }, DRAINED_WITHIN_MS)) ? [] : [queue],
      ),
    );
    await clock.sleep(IN_FLIGHT_MS, signal);
    return backlog.flat();
  }

  /** Compares the rest beside the running services, and repairs it if that is needed. */
  async #repairRunning(): Promise<RecoveryReport> {
    const isOther = (service: string) => !namesOf(this.#restored).includes(service);
    const sagas = this.#doubted.filter((service) => isOther(service) || !this.#isAlone);
    const scope = { held: [], sagas, reviews: this.#listReviewed().filter(isOther) };
    const found = await this.#pass({ ...scope, databases: namesOf(this.#stores).filter(isOther) }, true);
    if (found.sagas.length + found.rebuilt.length === 0) return found;
    this.#options.onRepair?.();
    return { ...(await this.#pass({ ...scope, databases: [] }, false)), databases: found.databases };
  }

  #pass(scope: Omit<Scope, 'starts' | 'doubted'>, dryRun: boolean): Promise<RecoveryReport> {
    const starts = new Map(this.#stores.map(({ service, start }) => [service, start]));
    return recoverDatabases({
      ...this.#options,
      dryRun,
      isAlone: this.#isAlone,
      scope: { ...scope, starts, doubted: this.#doubted },
    });
  }

  /** Only an event store notices its restore. So a service with any other database always has its hooks called. */
  #listReviewed(): string[] {
    return this.#options.system.services
      .filter(
        ({ name, needs, ports }) =>
          this.#doubted.includes(name) || !needs.store || ports.some(({ database }) => database === 'own'),
      )
      .map(({ name }) => name);
  }

  #hasSagas(service: string): boolean {
    return this.#options.system.services.some(({ name, parts }) => name === service && parts.some(isSaga));
  }

  #say(step: string): void {
    if (!this.#isAlone) this.#options.onStep?.(step);
  }

  #now(): number {
    return this.#options.runtime.clock.now();
  }
}

function namesOf(stores: DiagnosedStore[]): string[] {
  return stores.map(({ service }) => service);
}
