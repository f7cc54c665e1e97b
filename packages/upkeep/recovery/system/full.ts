import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { beginRecovery, endRecovery, findMismatch } from '@tradewind/event-store/continuity/recovery.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { clearParked, relocateParked } from '../consumers/parked.ts';
import { listAstray, noteRefills } from '../consumers/refills.ts';
import { restoreInbox, rewindGroup } from '../consumers/rewind.ts';
import { recoverDatabases } from '../databases.ts';
import { beginRefill, endRefill, fillTopic } from '../log/fill.ts';
import { lastPosition } from '../log/pages.ts';
import { beginRaise, emptyForRaise, growTopic } from '../log/raise.ts';
import { needsRefill, surveyTopic, type Publisher, type TopicSurvey } from '../log/survey.ts';
import { replayReactions, withReplayed } from '../reactions/replay.ts';
import type { RecoveryReport } from '../report.ts';
import type { Members } from './members.ts';
import { watchOf, type SystemRecoveryOptions } from './options.ts';
import { planRaises, requireNoLongRewind } from './plan-raises.ts';
import {
  effectsLostSince,
  listOnlyCopies,
  notesOf,
  planConsumers,
  toConsumerReport,
  toTopicReports,
  type ConsumerPlan,
  type Findings,
} from './plan.ts';
import {
  advancePositions,
  findNewReplacements,
  listLagging,
  listQueued,
  listReplaced,
  noteLostReceipts,
  noteReplacements,
  dateReplacement,
} from './replacements.ts';
import type { SystemReport } from './report.ts';
import { findShrinkingFolds } from './shrinking.ts';

/**
 * Brings the databases of a system up to date from its log, and the log from the databases, and rewinds the consumers
 * so that they skip nothing. It checks first, and repairs nothing if all is well. After an interruption it can be run
 * again.
 */
export async function recoverFully(options: SystemRecoveryOptions, members: Members): Promise<SystemReport> {
  const recovery = new FullRecovery(options, members);
  const { findings, databases } = await recovery.look();
  const topics = await recovery.planRaises(findings);
  const planned = recovery.report({ ...findings, topics }, databases);
  if (options.partitions !== undefined) requireNoLongRewind(planned, findings.now);
  const harms = [...listOnlyCopies(planned), ...(await findShrinkingFolds(options, planned))];
  if (options.dryRun) return { ...planned, notes: [...planned.notes, ...harms] };
  if (harms[0] && !options.acceptLoss) throw new Error(harms[0]);
  if (!planned.needed) return noteReplacements(members.publishers, findings.newlyReplaced).then(() => planned);
  await options.stopServices?.();
  await recovery.prepareTopics(topics);
  options.onRepair?.();
  return recovery.repair(findings);
}

class FullRecovery {
  readonly #options: SystemRecoveryOptions;
  readonly #members: Members;
  readonly #clock: ServiceRuntime['clock'];

  constructor(options: SystemRecoveryOptions, members: Members) {
    this.#members = members;
    this.#options = options;
    this.#clock = options.runtime.clock;
  }

  async look(): Promise<{ findings: Findings; databases: RecoveryReport }> {
    const { publishers } = this.#members;
    const isAlone = !this.#options.dryRun && !this.#options.stopServices;
    const lagging = await listLagging(publishers);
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
    await advancePositions(publishers, found.lagging);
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
    const replays = planConsumers(consumers, findings).map(({ consumer }) => ({
      consumer,
      forgottenSince: effectsLostSince(consumer.service, findings),
    }));
    const replayed = await replayReactions(this.#options, this.#members, replays);
    await noteRefills(free, [...published.keys()].map(topicOf), stoppedAt);
    const isRestored = ({ service }: Publisher) =>
      found.held.get(service) === 'store-behind-log' || found.newlyReplaced?.has(service);
    await noteLostReceipts(free.filter(isRestored), this.#options);
    await noteReplacements(free, found.newlyReplaced);
    for (const each of free)
      if (found.held.get(each.service) === 'store-behind-log') await dateReplacement(each, stoppedAt);
    for (const each of free) await endRefill(each, this.#clock.now());
    for (const each of free) await endRecovery(each);
    const replaced = await listReplaced(publishers);
    return { ...this.report(findings, withReplayed(databases, replayed), published), needed: true, replaced };
  }

  async #survey(publishers: Publisher[]): Promise<Map<string, TopicSurvey>> {
    const surveys = new Map<string, TopicSurvey>();
    for (const each of publishers)
      surveys.set(
        each.service,
        await surveyTopic(each, watchOf(this.#options, 'survey', each.service, 2 * (await lastPosition(each.store)))),
      );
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
        published.set(
          each.service,
          await fillTopic(each, survey, watchOf(this.#options, 'fill', each.service, survey.newest.position)),
        );
    }
    return published;
  }

  async #place({ consumer, rebuilds, rewinds, refilled }: ConsumerPlan): Promise<void> {
    const watch = watchOf(this.#options, 'rewind', consumer.service);
    if (rebuilds) await clearParked(consumer);
    // A consumer that had read beyond the log's new end may have marked records as dropped whose offsets will be
    // reused.
    for (const topic of rebuilds ? consumer.topics : refilled) await relocateParked(consumer, topic, watch);
    if (rebuilds) await consumer.positions?.forget();
    const since = Math.min(...rewinds.map((each) => each.since));
    if (refilled.length === 0) await restoreInbox(consumer, since, watch);
    for (const rewind of rewinds) await rewindGroup(consumer, rewind, { ...watch, clock: this.#clock });
  }
}
