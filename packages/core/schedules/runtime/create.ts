import { isDeepStrictEqual } from 'node:util';
import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { Stoppable } from '@tradewind/chassis/service.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { topicOf, topicsOfEvents } from '@tradewind/messages/names.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import type { Implied } from '../../parts/recovery.ts';
import { createEventConsumer } from '../../parts/runtime/event-consumer.ts';
import { ALWAYS, findFirstStart } from '../../parts/runtime/first-start.ts';
import { streamOf, type ScheduleTimer } from '../../parts/schedule-names.ts';
import { sagaHost } from '../../sagas/host.ts';
import type { ScheduleDefinition } from '../definition.ts';
import { triggersOf, groupIn } from '../part.ts';
import { describeNextTicks } from '../ticks.ts';
import { findOverruled, readingOf } from './changed-reading.ts';
import { ReadProgress } from './read-progress.ts';
import { scheduleProblems, scheduleRoutes } from './routes.ts';
import { ScheduleRuns } from './runs.ts';
import { readTimers } from './stored-timers.ts';

/** The wait after the first review of the stored rules, and after one that could not change them all. */
const FIRST_REVIEW_MS = 15_000;
const LAST_REVIEW_MS = 7 * 86_400_000;

type Served = CreatedPart<undefined> & { readUntil(): Promise<number>; start(): Promise<Stoppable[]> };

export function createSchedule(definition: ScheduleDefinition, context: PartContext): CreatedPart<undefined> {
  const { name, each, retired } = definition;
  if (context.tenants && !each && !retired)
    refuseDeclaration(
      `the schedule ${name} would run for no tenant: give it key and startOn, so that an event of each tenant starts it`,
    );
  const runs = new ScheduleRuns(definition, context);
  const { readUntil, start, ...served }: Served = each
    ? forEachId(definition, context, runs)
    : forSystem(definition, context, runs);
  context.use(sagaHost).addSchedule(name, async (id) => {
    await (retired ? runs.retire(id) : runs.handleTimer(id, await readUntil()));
  });
  return {
    ...served,
    routes: [...(served.routes ?? []), ...scheduleRoutes({ definition, context, runs })],
    problems: { ...served.problems, ...scheduleProblems },
    start: async () => {
      const started = await start();
      if (!retired) announce(definition, context);
      return [...started, startReviews(definition, context, runs)];
    },
    recovery: { implied: (event) => impliedBy(definition, event) },
  };
}

/** Logs when the schedule ticks, so that a reader sees how its rule is understood. */
function announce(definition: ScheduleDefinition, { runtime: { clock, logger } }: PartContext): void {
  const { name, rule } = definition;
  const when =
    'cron' in rule
      ? `next at ${describeNextTicks(rule, clock.now()).join(', ')}`
      : `every ${rule.every} from the moment at which it began`;
  logger.info({ schedule: name }, `the schedule ${name} ticks ${when} (${rule.zone})`);
}

function forSystem(definition: ScheduleDefinition, { runtime }: PartContext, runs: ScheduleRuns) {
  return {
    readUntil: async () => runtime.clock.now(),
    start: async (): Promise<Stoppable[]> => {
      if (!definition.retired) await runs.begin();
      return [];
    },
  };
}

function forEachId(definition: ScheduleDefinition, context: PartContext, runs: ScheduleRuns) {
  const group = groupIn(definition, context.contract.service);
  const topics = topicsOfEvents(triggersOf(definition));
  const progress = new ReadProgress({ log: context.log, clock: context.runtime.clock, group, topics });
  const [name, reads] = [definition.name, readingOf(definition)];
  let since = ALWAYS;
  const handle = (_: Envelope, record: LogRecord) => runs.handleEvent(record, since);
  const wants = () => !definition.retired;
  const consumer = createEventConsumer(context, { group, events: triggersOf(definition), wants, handle });
  return {
    ...consumer,
    readUntil: () => progress.readUntil(),
    async start() {
      const topic = definition.each && topicOf(definition.each.startOn.service);
      const { starts, former } = await findFirstStart(context, group, { reads, ...(topic && { topic }) });
      const overruled = former && findOverruled(name, former, reads);
      if (overruled) context.runtime.logger.warn({ code: 'declaration-doubtful' }, overruled);
      since = starts[0] ?? ALWAYS;
      return consumer.start();
    },
  };
}

/**
 * Gives the stored schedules the declared rule, at the start and then ever more rarely. In a rolling deployment, old
 * processes still begin some with the former rule.
 */
function startReviews(definition: ScheduleDefinition, context: PartContext, runs: ScheduleRuns): Stoppable {
  const { clock, logger } = context.runtime;
  let waitMs = 0;
  return startJob(clock, {
    everyMs: () => waitMs,
    rests: false,
    async run(signal) {
      const isDone = await review(definition, context, runs, signal);
      waitMs = isDone ? Math.min(4 * waitMs || FIRST_REVIEW_MS, LAST_REVIEW_MS) : FIRST_REVIEW_MS;
    },
    onError(err) {
      logger.warn({ err, schedule: definition.name }, 'the stored rules of a schedule cannot be reviewed');
      waitMs = FIRST_REVIEW_MS;
    },
  });
}

/** @returns whether all stored schedules have the declared rule now. */
async function review(
  definition: ScheduleDefinition,
  context: PartContext,
  runs: ScheduleRuns,
  signal: AbortSignal,
): Promise<boolean> {
  const { name, rule, retired, each } = definition;
  const update = async ({ id, rule: stored }: ScheduleTimer) => {
    if (retired || (each && id === name && (await runs.isOfSystem(id)))) return runs.retire(id).then(() => true);
    return isDeepStrictEqual(stored, rule) || runs.adoptRule(id);
  };
  let stray: string | undefined;
  let isDone = true;
  runs.beginAdoption();
  for await (const own of readTimers(context.store, name)) {
    isDone = (await Promise.all(own.map(update))).every(Boolean) && isDone;
    stray ??= own.find(({ id }) => id !== name)?.id;
    if (signal.aborted) break;
  }
  warnOfStray(definition, context, stray);
  if (isDone) runs.endAdoption();
  return isDone;
}

/** @param id has a timer, although the schedule may be for the whole system. */
function warnOfStray(definition: ScheduleDefinition, { runtime }: PartContext, id: string | undefined): void {
  const { name, each, retired } = definition;
  if (id === undefined || each || retired) return;
  runtime.logger.warn(
    { code: 'declaration-doubtful' },
    `the schedule ${name} is for the whole system, but still ticks for ids such as ${id}: retire it, and give the new schedule another name`,
  );
}

/** Gives each recovered stream a timer that is due. Handling it sets the real timer, or clears it. */
function impliedBy(definition: ScheduleDefinition, { subject, time }: Envelope): Implied {
  const prefix = streamOf(definition.name, '');
  if (!subject.startsWith(prefix)) return {};
  const data: ScheduleTimer = { saga: '', schedule: definition.name, id: subject.slice(prefix.length) };
  return { timers: [{ id: subject, dueAt: Date.parse(time), data }] };
}
