import { formatCaller } from '@tradewind/chassis/http/caller.ts';
import { textLine } from '@tradewind/chassis/http/fields.ts';
import { Problem, type ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { traceFields } from '@tradewind/chassis/log-fields.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import type { PartContext } from '../../parts/part.ts';
import { runIdOf } from '../../parts/schedule-names.ts';
import type { ScheduleDefinition } from '../definition.ts';
import { describeRule } from '../ticks.ts';
import { readSchedulePause, setSchedulePause } from './pause.ts';
import { runByHand } from './run-by-hand.ts';
import type { ScheduleRuns } from './runs.ts';
import { scheduleReportSchema, scheduleRunSchema, type ScheduleReport } from './schemas.ts';
import { readDueTimers, readTimers } from './stored-timers.ts';

export const scheduleProblems: ProblemKinds = {
  'schedule-not-running': {
    status: 409,
    title: 'The schedule does not run',
    help: 'It is retired, or no event has started it for this id, or its tenant is suspended. `tradewind schedules list` shows which schedules take an id.',
  },
};

/** Many ticks may be due at one moment, so a tick counts as late only after this time. */
const LATE_FROM_MS = 60_000;

interface Schedule {
  definition: ScheduleDefinition;
  context: PartContext;
  runs: ScheduleRuns;
}

const id = textLine(200)
  .optional()
  .meta({ description: 'For a schedule for each id: the id, with tenants as `TENANT/ID`.' });
const state = { description: 'Its state.', schema: scheduleReportSchema };

/** Creates the routes by which operators see, pause, resume and run a schedule. */
export function scheduleRoutes(schedule: Schedule): Route[] {
  return [stateRoute(schedule), pauseRoute(schedule), resumeRoute(schedule), runRoute(schedule)];
}

/** A schedule serves all tenants, so its routes are for operators of the platform. */
function describe({ definition, context }: Schedule, verb: string, summary: string) {
  const { service } = context.contract;
  return {
    path: `/schedule-states/${service}.${definition.name}${verb === 'get' ? '' : `/${verb}`}`,
    operationId: `${verb}ScheduleState${pascalCase(`${service}-${definition.name}`)}`,
    summary,
    tag: 'Schedules',
    audience: 'public' as const,
    roles: ['operator'],
  };
}

function stateRoute(schedule: Schedule): Route {
  return defineRoute({
    ...describe(schedule, 'get', `The state of the schedule ${schedule.definition.name}, and its next tick.`),
    method: 'GET',
    query: z.strictObject({ id }),
    responses: { 200: state },
    problems: [],
    handle: async ({ query }) => ({ status: 200, body: await readReport(schedule, query.id) }),
  });
}

function pauseRoute(schedule: Schedule): Route {
  const { definition, context } = schedule;
  return defineRoute({
    ...describe(schedule, 'pause', `Pause the schedule ${definition.name}, for all its ids.`),
    method: 'POST',
    body: z.strictObject({
      reason: textLine(500).optional().meta({ description: 'All operators see it, so write no personal data.' }),
    }),
    responses: { 200: state },
    problems: [],
    async handle({ body: { reason }, caller, traceparent }) {
      const by = formatCaller(caller);
      if (await setSchedulePause(context.store, definition.name, { by, ...(reason && { reason }) }))
        context.runtime.logger.info(
          { schedule: definition.name, by, reason, ...traceFields(traceparent) },
          'a schedule was paused',
        );
      return { status: 200, body: await readReport(schedule) };
    },
  });
}

function resumeRoute(schedule: Schedule): Route {
  const { definition, context, runs } = schedule;
  const { clock, logger } = context.runtime;
  return defineRoute({
    ...describe(
      schedule,
      'resume',
      `Resume the schedule ${definition.name}. Its option missed says which ticks are made up for.`,
    ),
    method: 'POST',
    responses: { 200: state },
    problems: [],
    async handle({ caller, traceparent, deadline }) {
      if (await setSchedulePause(context.store, definition.name, undefined))
        logger.info(
          { schedule: definition.name, by: formatCaller(caller), ...traceFields(traceparent) },
          'a schedule was resumed',
        );
      // The ids that this request does not reach in half of its time look again by themselves, within an hour.
      const until = (clock.now() + deadline) / 2;
      for await (const timers of readTimers(context.store, definition.name)) {
        const late = timers.filter(({ tick = Infinity }) => tick <= clock.now());
        await Promise.all(late.map((timer) => runs.wake(timer.id)));
        if (clock.now() >= until) break;
      }
      return { status: 200, body: await readReport(schedule) };
    },
  });
}

function runRoute(schedule: Schedule): Route {
  const { definition, context, runs } = schedule;
  const { name, each, retired } = definition;
  return defineRoute({
    ...describe(schedule, 'run', `Run the schedule ${name} now, even if it is paused. Its ticks stay as they are.`),
    method: 'POST',
    idempotent: true,
    body: z.strictObject({ id }),
    responses: { 202: { description: 'The saga is started, or the command is stored.', schema: scheduleRunSchema } },
    problems: ['schedule-not-running'],
    async handle(request) {
      const given = request.body.id;
      if (each && given === undefined)
        throw new Problem('schedule-not-running', `${name} runs for each ${each.key}: give the id.`);
      if (!each && given !== undefined)
        throw new Problem('schedule-not-running', `${name} is for the whole system: give no id.`);
      const own = given ?? name;
      const { running } = await runs.load(own);
      if (retired || !running || (await runs.isSuspended(own)))
        throw new Problem('schedule-not-running', `The schedule ${name} does not run${each ? ' for this id' : ''}.`);
      const { status, headers, body } = await runByHand({ definition, context, id: own, running }, request);
      return { status: status as 202, headers, body: scheduleRunSchema.parse(body) };
    },
  });
}

async function readReport(schedule: Schedule, given?: string): Promise<ScheduleReport> {
  const { definition, context } = schedule;
  const { name, rule, missed, each, retired } = definition;
  const [paused, ticks] = await Promise.all([
    readSchedulePause(context.store, name),
    readTicks(schedule, each ? given : name),
  ]);
  const status = paused ? 'paused' : 'running';
  return {
    schedule: `${context.contract.service}.${name}`,
    when: describeRule(rule),
    zone: rule.zone,
    missed,
    key: each?.key,
    status: retired ? 'retired' : status,
    paused: paused && { ...paused, since: toTime(paused.since) },
    late: paused || retired ? undefined : await findLateTick(schedule),
    ...ticks,
  };
}

async function findLateTick({ definition, context, runs }: Schedule): Promise<ScheduleReport['late']> {
  const now = context.runtime.clock.now();
  const due = await readDueTimers(context.store, definition.name, now);
  const late = due.flatMap(({ id, tick = now }) => (now - tick >= LATE_FROM_MS ? { id, tick } : []));
  for (const { id, tick } of late.toSorted((a, b) => a.tick - b.tick))
    if (!(await runs.isSuspended(id))) return { since: toTime(tick), error: runs.lastError };
  return undefined;
}

async function readTicks(
  { definition: { name, each }, runs }: Schedule,
  own: string | undefined,
): Promise<Pick<ScheduleReport, 'next' | 'lastRun'>> {
  if (own === undefined) return {};
  const { running, lastRun: at } = await runs.load(own);
  return {
    next: running?.next ? toTime(running.next) : undefined,
    lastRun: at === undefined ? undefined : { runId: runIdOf(name, each && unscopedId(own), at), at: toTime(at) },
  };
}

function toTime(ms: number): string {
  return new Date(ms).toISOString();
}
