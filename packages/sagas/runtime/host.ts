import type { Stoppable } from '@tradewind/chassis/service.ts';
import type { Part, PartContext } from '@tradewind/declaration/part.ts';
import { count } from '@tradewind/declaration/parts/handler.ts';
import { settings } from '@tradewind/declaration/parts/settings.ts';
import { correlationKey } from '@tradewind/log/correlation-key.ts';
import { Parking } from '@tradewind/log/parking/parking.ts';
import { startRedriver } from '@tradewind/log/parking/redriver.ts';
import { parkingProblems, parkingRoutes } from '@tradewind/log/parking/routes.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { traceHandling } from '@tradewind/log/trace-handling.ts';
import { pascalCase, topicOf } from '@tradewind/messages/names.ts';
import type { SagaDefinition, SagaSubject } from '../definition.ts';
import { sagaErrors } from '../errors.ts';
import { eventsReadBy } from '../needs.ts';
import { MOST_TIMES } from './answer-times.ts';
import { createSagaMetrics, registerSagaProgress } from './metrics.ts';
import { Presence } from './presence.ts';
import { Sagas } from './sagas.ts';
import { startTimerPoller } from './timer-poller.ts';
import { countWaitingSagas, longestTimeoutOf } from './timer.ts';

const sagaSettings = settings({
  STEP_TIMEOUT_MS: count
    .default(10_000)
    .describe(
      'How long a saga waits for an answer before it sends the command again; up to six times as long while answers are slow',
    ),
  REMINDER_MS: count.default(900_000).describe('Interval at which the log repeats that a saga is compensation-failed'),
  WIDTH: count.default(32).describe('Sagas whose messages are handled at the same time, in each partition'),
});

const TIMER_INTERVAL_MS = 250;

export interface SagaHost {
  add(definition: SagaDefinition, subject: SagaSubject | undefined): Sagas;
}

/** What all sagas of a service share: a consumer group with its parking lot, the timers, the roster and the metrics. */
export const sagaHost: Part<SagaHost, never> = {
  kind: 'saga-host',
  uses: [sagaSettings],
  needs: ({ service }) => ({ store: true, groups: [{ name: groupOf(service), parks: true }] }),
  create(context) {
    const { contract, runtime, store, lot } = context;
    const { STEP_TIMEOUT_MS: stepTimeoutMs, REMINDER_MS: reminderMs } = context.use(sagaSettings);
    const definitions = context.parts.filter(hasDefinition).map(({ definition }) => definition);
    const steps = definitions.flatMap((each) => [...each.steps.values()]);
    const abilities = definitions.map(
      ({ name, plan, steps: known }) => [name, { plan, knows: [...known.keys()] }] as const,
    );
    const presence = new Presence(store, runtime, Object.fromEntries(abilities));
    const countEvents = createSagaMetrics(runtime.metrics, steps);
    registerSagaProgress(runtime, steps, () => countWaitingSagas(store));
    const group = groupOf(contract.service);
    const parking = new Parking({ lot, group, key: correlationKey, ...runtime });
    const all: Sagas[] = [];
    return {
      value: {
        add(definition, subject) {
          const choosePlan = () => presence.planOf(definition.name);
          const sagas = new Sagas(definition, {
            context,
            subject,
            choosePlan,
            count: countEvents,
            stepTimeoutMs,
            reminderMs,
          });
          all.push(sagas);
          return sagas;
        },
      },
      routes: parkingRoutes({ lot, group, operation: pascalCase(definitions[0]?.name ?? ''), ...runtime }),
      problems: parkingProblems,
      async start() {
        const present = await presence.start();
        const consumers = await startConsumer(context, parking, all).catch(async (error: unknown) => {
          await present.stop();
          throw error;
        });
        return [present, ...consumers, startTimers(context, all)];
      },
    };
  },
};

/** The consumer group of a service's sagas. */
function groupOf(service: string): string {
  return `${service}.saga`;
}

function hasDefinition(part: Part): part is Part & { definition: SagaDefinition } {
  return part.kind === 'saga';
}

/**
 * Reads the log for the sagas: the messages of a saga one after another, `WIDTH` sagas at the same time. A message that
 * cannot be handled is parked, with the later ones of its saga.
 */
async function startConsumer(context: PartContext, parking: Parking, all: Sagas[]): Promise<Stoppable[]> {
  const { log, runtime } = context;
  const { WIDTH: width } = context.use(sagaSettings);
  const { group } = parking;
  const topics = [
    ...new Set(all.flatMap((each) => eventsReadBy(each.definition)).map(({ service }) => topicOf(service))),
  ];
  if (topics.length === 0) return [];
  const cares = ({ envelope }: LogRecord) => all.some((sagas) => sagas.concerns(envelope));
  const handleRecord = async ({ envelope }: LogRecord): Promise<void> => {
    for (const sagas of all) await sagas.handleEvent(envelope);
  };
  const { tracer } = runtime;
  const handle = tracer ? traceHandling(handleRecord, { tracer, system: log.features.adapter, group }) : handleRecord;
  const reading = await log.subscribe({ group, topics }, (batch) =>
    parking.handleBatch(batch, { width, cares }, handle),
  );
  return [reading, startRedriver({ parking, ...runtime, handle })];
}

function startTimers(context: PartContext, all: Sagas[]): Stoppable {
  const { STEP_TIMEOUT_MS: usuallyMs, REMINDER_MS: reminderMs } = context.use(sagaSettings);
  const steps = all.flatMap(({ definition }) => [...definition.steps.values()]);
  const mostMs = Math.max(reminderMs, ...steps.map((step) => longestTimeoutOf(step, MOST_TIMES * usuallyMs)));
  const options = {
    store: context.store,
    ...context.runtime,
    intervalMs: TIMER_INTERVAL_MS,
    duration: { usuallyMs, mostMs },
  };
  return startTimerPoller(options, async (timer) => {
    const sagas = all.find((each) => each.owns(timer));
    if (!sagas) throw sagaErrors.error('saga-step-unknown', `the timer ${timer.id} belongs to no saga of this process`);
    await sagas.handleTimer(timer);
  });
}
