import { watchGaugeSource } from '@tradewind/chassis/gauge-source.ts';
import type { Part, PartContext, CreatedPart } from '../../parts/part.ts';
import { LONGEST_TIMER_MS, toScheduleTimer } from '../../parts/schedule-names.ts';
import { abilitiesOf } from '../abilities.ts';
import type { SagaDefinition } from '../definition.ts';
import { sagaErrors } from '../errors.ts';
import type { SagaHost, HandleSchedule } from '../host.ts';
import { sagaSettings } from '../settings.ts';
import { longestTimeoutOf } from '../timer.ts';
import { MOST_TIMES } from './answer-times.ts';
import { Backlog } from './backlog.ts';
import { createCensus } from './census.ts';
import { reportCourse } from './course.ts';
import { createSagaMetrics, registerOverdueSagas, registerSagaProgress } from './metrics.ts';
import { Presence } from './presence.ts';
import { Sagas } from './sagas.ts';
import { TimeoutReports } from './timeouts.ts';
import { startTimerPoller, type TimerPoller } from './timer-poller.ts';

const TIMER_INTERVAL_MS = 250;

export function createSagaHost(context: PartContext): CreatedPart<SagaHost> {
  const { runtime, store } = context;
  const {
    STEP_TIMEOUT_MS: stepTimeoutMs,
    REMINDER_MS: reminderMs,
    NEEDS_OPERATOR_MS: needsOperatorMs,
  } = context.use(sagaSettings);
  const definitions = context.parts.filter(hasDefinition).map(({ definition }) => definition);
  const steps = definitions.flatMap((each) => [...each.steps.values()]);
  const abilities = definitions.map((each) => [each.name, abilitiesOf(each)] as const);
  const all: Sagas[] = [];
  const kinOf = (name: string) => all.find((each) => each.definition.name === name);
  const presence = new Presence(store, runtime, Object.fromEntries(abilities), async (saga, id) =>
    kinOf(saga)?.load(id),
  );
  const countEvents = createSagaMetrics(runtime.metrics, steps);
  const reporterOf = reportCourse(runtime);
  const timeouts = new TimeoutReports(context, definitions);
  const readCensus = watchGaugeSource(runtime.metrics, 'sagas', createCensus(store, runtime.clock));
  registerSagaProgress(runtime, steps, readCensus);
  registerOverdueSagas(runtime, steps, readCensus);
  const schedules = new Map<string, HandleSchedule>();
  let poller: TimerPoller | undefined;
  return {
    value: {
      add(definition, subject) {
        const choosePlan = () => presence.planOf(definition.name);
        const report = reporterOf(definition);
        const sagas = new Sagas(definition, {
          context,
          subject,
          choosePlan,
          kinOf,
          count(events, move) {
            countEvents(events);
            report(move);
            timeouts.note(definition, events, move);
          },
          onNudged: () => poller?.runSoon(),
          stepTimeoutMs,
          reminderMs,
          needsOperatorMs,
        });
        all.push(sagas);
        return sagas;
      },
      addSchedule: (name, handle) => void schedules.set(name, handle),
    },
    start: async () => [
      { stop: () => timeouts.save() },
      await presence.start(),
      (poller = startTimers(context, all, schedules)),
    ],
  };
}

function hasDefinition(part: Part): part is Part & { definition: SagaDefinition } {
  return part.kind === 'saga';
}

function startTimers(context: PartContext, all: Sagas[], schedules: Map<string, HandleSchedule>): TimerPoller {
  const { STEP_TIMEOUT_MS: usuallyMs, REMINDER_MS: reminderMs } = context.use(sagaSettings);
  const steps = all.flatMap(({ definition }) => [...definition.steps.values()]);
  const ofSchedules = schedules.size > 0 ? LONGEST_TIMER_MS + reminderMs : 0;
  const mostMs = Math.max(
    reminderMs,
    ofSchedules,
    ...steps.map((step) => longestTimeoutOf(step, MOST_TIMES * usuallyMs)),
  );
  const options = {
    store: context.store,
    continuity: context.continuity,
    ...context.runtime,
    intervalMs: TIMER_INTERVAL_MS,
    duration: { usuallyMs, mostMs },
  };
  const ofBacklog = { clock: context.runtime.clock, mostMs: MOST_TIMES * usuallyMs };
  const backlogs = new Map(all.map((each) => [each, new Backlog(each.definition, { ...ofBacklog, log: context.log })]));
  return startTimerPoller(options, async (timer, outage) => {
    const ofSchedule = toScheduleTimer(timer);
    if (ofSchedule) return (schedules.get(ofSchedule.schedule) ?? refuseUnknown(ofSchedule.schedule))(ofSchedule.id);
    const sagas = all.find((each) => each.owns(timer));
    if (!sagas) throw sagaErrors.error('saga-step-unknown', `the timer ${timer.id} belongs to no saga of this process`);
    const mustWait = (await backlogs.get(sagas)?.mayHaveAnswerTo(timer)) || (await sagas.mustHoldBack(timer, outage));
    return mustWait ? 'later' : sagas.handleTimer(timer, outage);
  });
}

function refuseUnknown(schedule: string): never {
  throw new Error(`this process has no schedule ${schedule}: to remove one, deploy it with retired: true first`);
}
