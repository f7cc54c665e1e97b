import { expect, test } from '@jest/globals';
import type { Plan } from '../plan/plan.ts';
import type { SeedOutcome } from '../scenario.ts';
import { shrinkFurther } from './shrink-further.ts';
import { shrink } from './shrink.ts';

const breach = { invariant: 'broken', subject: '', detail: '' };
const pause = { at: 100, kind: 'pause', replica: { service: 'rooms', index: 1 }, ms: 50 } as const;
const whole: Plan = {
  seed: 1,
  replicas: { rooms: 2, bookings: 2 },
  stepTimeoutMs: 300,
  steps: Array.from({ length: 20 }, (_, at) => ({ at })),
  faults: [{ at: 0, kind: 'postgres-down', ms: 10 }, pause, { at: 200, kind: 'poison', queue: 'rooms.hold' }],
};

/** Builds a fake scenario whose plans fail if `breaks` says so. Each of their faults hits a commit. */
function scenarioWhere(breaks: (plan: Plan) => boolean) {
  const run = async (plan: Plan): Promise<SeedOutcome> => ({
    seed: 1,
    breaches: [{ ...breach, invariant: breaks(plan) ? 'broken' : 'another' }],
    hash: '',
    counts: {},
    faults: {},
    simulatedMs: 0,
    hits: plan.faults.map(() => ['store:rooms.append']),
    optional: ['a', 'b', 'c'].filter((name) => !plan.omitted?.includes(name)),
  });
  return { run, shrinkRest: shrinkFurther };
}

const has = ({ steps }: Plan, at: number) => steps.some((step) => step.at === at);
const options = { most: 1_000, onRun: () => undefined };

test('a plan shrinks to what breaks it: its fault, its step, its request, and the replicas that it needs', async () => {
  const breaks = (plan: Plan) => plan.faults.includes(pause) && has(plan, 3) && !plan.omitted?.includes('b');
  const { plan } = await shrink(scenarioWhere(breaks), whole, breach, options);
  expect(plan).toMatchObject({
    faults: [pause],
    steps: [{ at: 3 }],
    omitted: ['a', 'c'],
    replicas: { rooms: 2, bookings: 1 },
  });
});

test('steps that only bring a crash to the right call go, once the crash is aimed at that call', async () => {
  const crash = { at: 0, kind: 'crash', replica: { service: 'rooms', index: 0 }, calls: 40 } as const;
  const breaks = ({ steps, faults: [fault] }: Plan) =>
    fault?.kind === 'crash' && (fault.operation ? fault.calls === 2 && steps.length > 0 : steps.length === 20);
  const broken: Plan = { ...whole, faults: [{ ...crash, after: true, silent: false, downMs: 10 }] };
  const { plan } = await shrink(scenarioWhere(breaks), broken, breach, options);
  expect(plan.steps).toHaveLength(1);
  expect(plan.faults).toMatchObject([{ operation: 'store:rooms.append', calls: 2 }]);
});

test('it ends after so many runs, with what breaks so far', async () => {
  let runs = 0;
  const breaks = (plan: Plan) => (runs += 1) > 0 && has(plan, 1);
  const { plan, tried } = await shrink(scenarioWhere(breaks), whole, breach, { ...options, most: 3 });
  expect([runs, tried]).toEqual([3, 3]);
  expect(has(plan, 1)).toBe(true);
});

test('a check keeps the set-up that it counts on', async () => {
  const check = { ...breach, needsWorkload: true } as const;
  const breaks = (plan: Plan) => has(plan, 3) || plan.omitted?.includes('b') === true;
  const { plan } = await shrink(scenarioWhere(breaks), whole, check, options);
  expect(plan).toMatchObject({ steps: [{ at: 3 }], omitted: ['a', 'c'] });
});
