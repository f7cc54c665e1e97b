import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import {
  beginRecovery,
  endRecovery,
  findMismatch,
  findReplacement,
} from '@tradewind/event-store/continuity/recovery.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { isAhead } from '../consumers/consumer.ts';
import { clearParked, relocateParked } from '../consumers/parked.ts';
import { noteRefills, predatesRefill, readRefills } from '../consumers/refills.ts';
import { restoreInbox, rewindGroup } from '../consumers/rewind.ts';
import { recoverDatabases } from '../databases.ts';
import { beginRefill, endRefill, fillTopic } from '../log/fill.ts';
import type { Watch } from '../log/pages.ts';
import { beginRaise, emptyForRaise, growTopic } from '../log/raise.ts';
import { needsRefill, surveyTopic, type Publisher, type TopicSurvey } from '../log/survey.ts';
import type { RecoveryOptions, RecoveryProgress } from '../options.ts';
import type { RecoveryReport } from '../report.ts';
import { noteReported } from '../reported-losses.ts';
import { openMembers, type Members } from './members.ts';
import { planRaises, requireRaisable, type RaiseRequest } from './plan-raises.ts';
import { notesOf, planConsumers, toConsumerReport, toTopicReports, type ConsumerPlan, type Findings } from './plan.ts';
import { findNewReplacements, listQueued, noteReplacements } from './replacements.ts';
import type { SystemReport } from './report.ts';
import { findShrinkingFolds } from './shrinking.ts';

export interface SystemRecoveryOptions
  extends Omit<RecoveryOptions, 'onProgress' | 'isAlone' | 'isStalled'>, RaiseRequest {
  /** Services whose consumers are rewound, and whose views are rebuilt, even if the recovery finds no need for that. */
  rewind?: readonly string[] | undefined;
  /**
   * Called once there is work to do, before anything is written. When it resolves, no service may run until the
   * recovery has ended. Without it, none may run from the start.
   */
  stopServices?: (() => Promise<void>) | undefined;
  /** Called before the first change. */
  onRepair?: (() => void) | undefined;
  onProgress?: ((progress: SystemProgress) => void) | undefined;
}

export interface SystemProgress extends Omit<RecoveryProgress, 'phase'> {
  /**
   * `survey`: a store is compared with its topic. `fill`: lost events are republished. `rewind`: consumers' offsets are
   * corrected.
   */
  phase: RecoveryProgress['phase'] | 'survey' | 'fill' | 'rewind';
}

/**
 * Brings the databases of a system up to date from its log, and the log from the databases, and rewinds the consumers
 * so that they skip nothing. It checks first, and repairs nothing if all is well. After an interruption it can be run
 * again.
 */
export async function recoverSystem(options: SystemRecoveryOptions): Promise<SystemReport> {
  const recovery = new SystemRecovery(options);
  const { findings, databases } = await recovery.look();
  const topics = await recovery.planRaises(findings);
  const planned = recovery.report({ ...findings, topics }, databases);
  const shrinking = await findShrinkingFolds(options, planned);
  if (options.dryRun) return { ...planned, notes: [...planned.notes, ...shrinking] };
  if (shrinking[0] && !options.acceptLoss) throw new Error(shrinking[0]);
  if (!planned.needed) return recovery.finish(planned);
  await options.stopServices?.();
  await recovery.prepareTopics(topics);
  options.onRepair?.();
  return recovery.finish(await recovery.repair(findings));
}

class SystemRecovery {
  readonly #options: SystemRecoveryOptions;
  readonly #members: Members;
  readonly #clock: ServiceRuntime['clock'];

  constructor(options: SystemRecoveryOptions) {
    this.#members = openMembers(options);
    requireRaisable(this.#members, options);
    this.#options = { ...options, portsOf: this.#members.portsOf };
    this.#clock = options.runtime.clock;
  }

  async look(): Promise<{ findings: Findings; databases: RecoveryReport }> {
    const { publishers } = this.#members;
    const isAlone = !this.#options.dryRun && !this.#options.stopServices;
    const lagging = await this.#listLagging();
    const newlyReplaced = await findNewReplacements(publishers);
    // The queues are counted before the stores are read, so that a command that is handled meanwhile shows in one of them.
    const queued = isAlone ? [] : await listQueued(this.#options, newlyReplaced);
    const isStalled = async () => lagging.length > 0 || (await Promise.all(publishers.map(findMismatch))).some(Boolean);
    const databases = await recoverDatabases({ ...this.#options, dryRun: true, isAlone, isStalled });
    const topics = await this.#survey(publishers);
    const held: Findings['held'] = new Map();
    const replaced = await listReplaced(publishers);
    for (const each of publishers) {
      const mismatch = await findMismatch(each);
      if (mismatch) held.set(each.service, mismatch.type);
      // The log has lost records. Even if those were only duplicates, their offsets get reused, so the topic is treated
      // as one that needs a refill.
      if (mismatch?.type === 'log-behind-store') Object.assign(topics.get(each.service) ?? {}, { unfinished: true });
    }
    const astray = await listAstray(this.#members);
    const { rewind: asked = [] } = this.#options;
    return {
      databases,
      findings: {
        now: this.#clock.now(),
        databases: databases.databases,
        topics,
        held,
        replaced,
        newlyReplaced,
        queued,
        lagging,
        astray,
        asked,
      },
    };
  }

  report(findings: Findings, databases: RecoveryReport, published?: Map<string, number>): SystemReport {
    const held = [...new Set([...findings.held.keys(), ...findings.lagging])];
    const topics = toTopicReports(findings, published);
    const consumers = planConsumers(this.#members.consumers, findings).map(toConsumerReport);
    const needed =
      databases.needed || [topics, consumers, held, findings.queued ?? []].some(({ length }) => length > 0);
    const dryRun = this.#options.dryRun ?? false;
    return {
      ...databases,
      dryRun,
      needed,
      topics,
      consumers,
      held,
      replaced: findings.replaced,
      notes: notesOf(findings),
    };
  }

  planRaises({ topics }: Findings): Promise<Findings['topics']> {
    return planRaises(topics, this.#members, { ...this.#options, now: this.#clock.now() });
  }

  /** Creates missing topics, and adds the partitions of a raise. Neither changes what a service does. */
  async prepareTopics(surveys: Findings['topics']): Promise<void> {
    for (const each of this.#members.publishers) {
      const { exists, partitions, raise } = surveys.get(each.service) ?? {};
      if (exists === false && partitions)
        await each.log.ensureTopics([{ name: topicOf(each.service), partitions, acceptExisting: true }]);
      if (raise) await growTopic(each, raise.to);
    }
  }

  /**
   * Runs the repair. Each step comes before any step that would remove the evidence that it is needed, so a run after
   * an interruption finds what is left to do. The affected services take no write until the last step, even if started.
   */
  async repair(found: Findings): Promise<SystemReport> {
    const { publishers, consumers } = this.#members;
    const stoppedAt = this.#clock.now();
    await this.#hold(found);
    await this.#advancePositions(found.lagging);
    for (const plan of planConsumers(consumers, { ...found, topics: new Map() })) await this.#place(plan);
    const databases = await recoverDatabases({ ...this.#options, dryRun: false });
    // If a database has lost events for good (`held`), its topic has events that no store has. That topic is left as it
    // is, since a newer backup may turn up.
    const isHeld = (name: string) =>
      databases.databases.some(({ service, state }) => service === name && state === 'held');
    const free = publishers.filter(({ service }) => !isHeld(service));
    if (free.length === publishers.length) await this.#beginRaises(found);
    for (const each of free) await emptyForRaise(each);
    const topics = await this.#survey(free);
    const findings = { ...found, topics };
    await this.#hold(findings);
    const published = await this.#fill(topics);
    for (const plan of planConsumers(consumers, findings)) if (plan.refilled.length > 0) await this.#place(plan);
    await noteRefills(free, [...published.keys()].map(topicOf), stoppedAt);
    await noteReplacements(free, found.newlyReplaced);
    for (const each of free) await endRefill(each, this.#clock.now());
    for (const each of free) await endRecovery(each);
    return { ...this.report(findings, databases, published), needed: true };
  }

  /**
   * Stores the losses as reported, unless a database's state is `held`. If that fails, the next run reports them as
   * new.
   */
  async finish(report: SystemReport): Promise<SystemReport> {
    const [first] = this.#members.publishers;
    if (first && !report.databases.some(({ state }) => state === 'held'))
      await noteReported(first.store, report).catch((err: unknown) =>
        this.#options.runtime.logger.warn({ err }, 'the reported losses cannot be noted'),
      );
    return report;
  }

  #continuities() {
    const { system, portsOf } = this.#options;
    return system.services.map((declared) => ({ name: declared.name, continuity: portsOf(declared).continuity }));
  }

  async #listLagging(): Promise<string[]> {
    const lagging: string[] = [];
    for (const { name, continuity } of this.#continuities())
      if ((await continuity?.identify())?.reusesPositions) lagging.push(name);
    return lagging;
  }

  async #advancePositions(lagging: string[]): Promise<void> {
    for (const { name, continuity } of this.#continuities())
      if (lagging.includes(name)) await continuity?.advancePositions?.();
  }

  async #survey(publishers: Publisher[]): Promise<Map<string, TopicSurvey>> {
    const surveys = new Map<string, TopicSurvey>();
    for (const each of publishers)
      surveys.set(each.service, await surveyTopic(each, this.#watch('survey', each.service)));
    return surveys;
  }

  /** Makes the services that the repair affects refuse work, and notes which topics are about to be refilled. */
  async #hold(findings: Findings): Promise<void> {
    const concerned = new Set([
      ...findings.lagging,
      ...findings.databases.filter(({ state }) => state !== 'current').map(({ service }) => service),
      ...planConsumers(this.#members.consumers, findings).map(({ consumer }) => consumer.service),
    ]);
    for (const each of this.#members.publishers) {
      const survey = findings.topics.get(each.service);
      const isRefilled = survey !== undefined && needsRefill(survey);
      if (isRefilled) await beginRefill(each, this.#clock.now());
      if (isRefilled || concerned.has(each.service)) await beginRecovery(each.store);
    }
  }

  /** Notes the raises in the stores. They are planned again, since the consumers have read on until the stop. */
  async #beginRaises(found: Findings): Promise<void> {
    const { publishers } = this.#members;
    const planned = await this.planRaises(found);
    const begun = publishers.flatMap((each) => {
      const { raise } = planned.get(each.service) ?? {};
      return raise && raise.to !== found.topics.get(each.service)?.raise?.to ? [{ each, raise }] : [];
    });
    // No service may publish to a topic that is being emptied, or read one that is half filled.
    if (begun.length > 0) for (const { store } of publishers) await beginRecovery(store);
    for (const { each, raise } of begun) await beginRaise(each, raise, this.#clock.now());
  }

  async #fill(surveys: Map<string, TopicSurvey>): Promise<Map<string, number>> {
    const published = new Map<string, number>();
    for (const each of this.#members.publishers) {
      const survey = surveys.get(each.service);
      if (survey && needsRefill(survey))
        published.set(each.service, await fillTopic(each, survey, this.#watch('fill', each.service)));
    }
    return published;
  }

  async #place({ consumer, rebuilds, rewinds, refilled }: ConsumerPlan): Promise<void> {
    const watch = this.#watch('rewind', consumer.service);
    if (rebuilds) await clearParked(consumer);
    // A consumer that had read beyond the log's new end may have marked records as dropped whose offsets will be
    // reused.
    for (const topic of rebuilds ? consumer.topics : refilled) await relocateParked(consumer, topic, watch);
    if (rebuilds) await consumer.positions?.forget();
    const since = Math.min(...rewinds.map((each) => each.since));
    if (refilled.length === 0) await restoreInbox(consumer, since, watch);
    for (const rewind of rewinds) await rewindGroup(consumer, rewind, { ...watch, clock: this.#clock });
  }

  #watch(phase: SystemProgress['phase'], service: string): Watch {
    const { signal, onProgress } = this.#options;
    let done = 0;
    return { signal, onPage: (size) => onProgress?.({ phase, service, done: (done += size) }) };
  }
}

async function listAstray({ publishers, consumers }: Members): Promise<string[]> {
  const refills = await readRefills(publishers);
  const astray: string[] = [];
  for (const each of consumers)
    if ((await isAhead(each)) || (await predatesRefill(each, refills))) astray.push(each.group);
  return astray;
}

async function listReplaced(publishers: Publisher[]): Promise<Findings['replaced']> {
  const replaced: Findings['replaced'] = [];
  for (const { service, store } of publishers) {
    const at = await findReplacement(store);
    if (at !== undefined) replaced.push({ service, at: new Date(at).toISOString() });
  }
  return replaced;
}
