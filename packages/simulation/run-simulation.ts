import { errorStack } from '@tradewind/chassis/error-message.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import { nameOf } from '@tradewind/messages/contract.ts';
import { countBranches } from './checks/branches.ts';
import type { Breach } from './checks/breach.ts';
import { checkDuringRun } from './checks/during-run.ts';
import { findBreaches } from './checks/find-breaches.ts';
import { pendingWork } from './checks/pending-work.ts';
import { findWarnings } from './checks/warnings.ts';
import { Clients } from './client/clients.ts';
import { Operators } from './client/operators.ts';
import { Providers } from './client/providers.ts';
import type { Driver } from './driver.ts';
import { ExpiryPlay } from './expiry/play.ts';
import { Absence } from './faults/absence.ts';
import { injectFault, type FaultContext } from './faults/inject-fault.ts';
import { redriveDeadLetters } from './faults/redrive-dead-letters.ts';
import { lastFaultEndsAt } from './plan/faults.ts';
import { createPlan, createRestorePlan, type Plan } from './plan/plan.ts';
import { watchReplacedHandlers } from './releases/moves.ts';
import { RollOut } from './releases/roll-out.ts';
import type { OperatorContext } from './restores/operator.ts';
import { Drain, LIVENESS_TIMEOUT_MS, runUntil, timeLimit } from './runtime/drain.ts';
import type { DriverRun } from './runtime/driver-run.ts';
import { Simulation } from './runtime/simulation.ts';
import { Supervisor } from './runtime/supervisor.ts';
import { faultSource } from './runtime/trace.ts';
import type { Scenario, SeedOutcome } from './scenario.ts';
import { shrinkFurther } from './shrink/shrink-further.ts';
import type { SimulatedSystem } from './simulated-system.ts';
import { readFinalLog } from './story/final-log.ts';

/** A fault that waits for a port call stays armed for this long after the last step. */
const AFTER_LAST_STEP_MS = 500;
const ON_ONE_DATABASE = 'each process runs all services, on one database';
const RECOVERED_WITHIN_MS = 180_000;

/** Builds the scenario that simulates a whole system with its users. */
export function platformScenario(system: SimulatedSystem): Scenario<Plan> {
  return {
    createPlan: (seed) => createPlan(seed, system),
    run: (plan, options) => runSimulation(plan, system, options),
    shrinkRest: (plan, trial, breach) => shrinkFurther(plan, trial, breach, system.targets.ports),
    describe: ({ replicas, oneDatabase }) =>
      `replicas ${JSON.stringify(replicas)}${oneDatabase ? ' on one database' : ''}`,
  };
}

/** Builds the scenario in which databases are restored from backups or the log is lost, and a recovery is run. */
export function restoresScenario(system: SimulatedSystem): Scenario<Plan> {
  return { ...platformScenario(system), createPlan: (seed) => createRestorePlan(seed, system) };
}

/** Plays a plan to its end. An error of the simulation itself is reported as a breach too. */
export async function runSimulation(
  plan: Plan,
  system: SimulatedSystem,
  { traced = false }: { traced?: boolean } = {},
): Promise<SeedOutcome> {
  const simulation = new Simulation(plan, system, traced);
  if (system.versions) watchReplacedHandlers(simulation, system.versions);
  if (simulation.oneDatabase) simulation.trace.tell(() => ({ kind: 'form', text: ON_ONE_DATABASE }));
  try {
    const outcome = await runPlan(simulation, system.driver);
    const unplayed = new Set(system.services.flatMap(({ parts }) => parts.flatMap((each) => each.unplayed ?? [])));
    return {
      ...outcome,
      unplayed: [...unplayed],
      stoodInFor: system.stoodInFor,
      ...(traced && { log: await readFinalLog(simulation) }),
    };
  } catch (error) {
    const detail = errorStack(error);
    simulation.trace.tell(() => ({ kind: 'error', who: 'simulation', error }));
    return {
      ...resultSoFar(simulation),
      breaches: [{ invariant: 'the-simulation-itself', subject: `seed ${plan.seed}`, detail }],
    };
  }
}

/** Plays workload and faults, waits until nothing is in flight, then checks everything. */
async function runPlan(simulation: Simulation, driver: Driver): Promise<SeedOutcome> {
  const { clock } = simulation;
  const supervisor = new Supervisor(simulation);
  const clients = new Clients(simulation);
  simulation.providers = new Providers(simulation, clients);
  const operators = new Operators(clients);
  const driven = (simulation.driven = driver.begin(simulation, clients));
  for (const replica of simulation.replicas) supervisor.start(replica);
  const failed = await setUp(simulation, driven, clients);
  if (failed) return { ...resultSoFar(simulation), breaches: [failed] };
  const rollOut = simulation.plan.release && new RollOut(simulation, supervisor, simulation.plan.release);
  const absence = new Absence(simulation, supervisor, clients);
  await playFaults(simulation, driven, { supervisor, operators, clients, absence });
  await outlastLingeringFaults(simulation);
  await outlastSlowServer(simulation, clients);
  await absence.end();
  const stuck = await rollOut?.end();
  if (stuck) return { ...resultSoFar(simulation), breaches: [stuck] };
  const calmAt = clock.now();
  const drain = new Drain(simulation, clients, operators);
  const left = await drain.run();
  simulation.activeFaults.end();
  const drainedMs = clock.now() - calmAt - drain.jumpedMs;
  const restless = left.length > 0 ? notAtRest('comes-to-rest', left) : undefined;
  const { breaches, ledger } = await whileTimePasses(
    simulation,
    findBreaches(simulation, restless, clients.gateway.accepted),
  );
  const result = resultSoFar(simulation);
  return withExpiry(
    { simulation, supervisor, clients },
    {
      ...result,
      breaches,
      warnings: findWarnings(simulation),
      counts: {
        ...driven.counts?.(),
        ...result.counts,
        'duplicates in the log': ledger.duplicatesDelivered,
        ...(simulation.plan.restorable && simulation.restores.counts),
      },
      simulatedMs: result.simulatedMs - drain.jumpedMs - absence.jumpedMs,
      drainedMs,
      seen: {
        ...Object.fromEntries(clients.gateway.answers),
        ...countEvents(simulation),
        ...countBranches(simulation),
      },
      optional: clients.optional,
      ...(driven.sometimes && { sometimes: driven.sometimes }),
    },
  );
}

/** Goes on with a sound run of a system that has retention. A run that has lost events for good has no ledger to keep. */
async function withExpiry(context: OperatorContext, outcome: SeedOutcome): Promise<SeedOutcome> {
  const { system, plan, restores, trace } = context.simulation;
  if (!system.retention || plan.release || outcome.breaches.length + restores.vanished.length > 0) return outcome;
  const breaches = (await new ExpiryPlay(context).run()).filter(
    ({ invariant }) => !system.driver.ignore?.includes(invariant),
  );
  const expired = system.services.reduce(
    (sum, { name }) => sum + context.simulation.durable.of(name).store.tombstones.size,
    0,
  );
  return {
    ...outcome,
    breaches,
    hash: trace.hash,
    counts: { ...outcome.counts, 'expired sagas and aggregates': expired },
  };
}

/**
 * Runs the set-up, without faults.
 * @returns the breach if it failed
 */
async function setUp(simulation: Simulation, driven: DriverRun, clients: Clients): Promise<Breach | undefined> {
  const isOver = timeLimit(simulation, LIVENESS_TIMEOUT_MS);
  const areUp = () => simulation.replicasDown.length === 0;
  if (!(await runUntil(simulation, areUp, isOver))) return notAtRest('the-set-up-works', [...pendingWork(simulation)]);
  driven.setUp();
  const isDone = await runUntil(simulation, () => !clients.busy && clients.sleepers.length === 0, isOver);
  const thrown = simulation.breaches.find(({ invariant }) => invariant === 'the-set-up-works');
  return thrown ?? (isDone ? undefined : notAtRest('the-set-up-works', ['the set-up does not end within a minute']));
}

/** Plays steps and faults, and then ends all faults. Processes that are down restart when their time comes. */
async function playFaults(
  simulation: Simulation,
  driven: DriverRun,
  means: Omit<FaultContext, 'simulation'>,
): Promise<void> {
  const { plan, scheduler, wakeups } = simulation;
  wakeups.lossRate = plan.hintLoss ?? 0;
  for (const step of plan.steps) scheduler.after(step.at * 1_000, () => driven.perform(step));
  for (const fault of plan.faults)
    scheduler.after(fault.at * 1_000, () => injectFault(fault, { simulation, ...means }));
  if (plan.checksAt !== undefined) scheduler.after(plan.checksAt * 1_000, () => checkDuringRun(simulation));
  const lastStepAt = plan.steps.reduce((last, { at }) => Math.max(last, at), 0);
  await runUntil(
    simulation,
    timeLimit(simulation, Math.max(lastFaultEndsAt(plan.faults), lastStepAt + AFTER_LAST_STEP_MS)),
  );
  simulation.trace.note(faultSource, 'none any more');
  simulation.activeFaults.clear();
  const { restores, breaches } = simulation;
  if (
    restores.open > 0 &&
    !(await runUntil(simulation, () => restores.open === 0, timeLimit(simulation, RECOVERED_WITHIN_MS)))
  )
    breaches.push(notAtRest('the-recovery-works', ['the recovery does not end within three minutes']));
}

/** Waits for the end of the long faults that have hit something. An operator then redrives what a provider has made fail. */
async function outlastLingeringFaults(simulation: Simulation): Promise<void> {
  const { activeFaults } = simulation;
  if (activeFaults.lingers) await runUntil(simulation, () => !activeFaults.lingers);
  if (activeFaults.providers.hasHit) await redriveDeadLetters(simulation);
}

/** Lets a slow server stay slow until its time is over, or no work is left that it could delay. */
async function outlastSlowServer(simulation: Simulation, clients: Clients): Promise<void> {
  const { activeFaults, scheduler } = simulation;
  const isOver = () => !activeFaults.slowServer.isSlowAt(scheduler.now);
  if (!isOver())
    await runUntil(simulation, () => !clients.busy && pendingWork(simulation).next().done === true, isOver);
  activeFaults.slowServer.end();
}

/**
 * Advances virtual time until `work` ends, since checks may send requests and adapters may sleep.
 * @throws Error if the work does not end
 */
async function whileTimePasses<T>(simulation: Simulation, work: Promise<T>): Promise<T> {
  let isDone = false;
  const end = () => (isDone = true);
  work.then(end, end);
  const isOver = timeLimit(simulation, LIVENESS_TIMEOUT_MS);
  await simulation.scheduler.run(() => isDone || isOver());
  if (!isDone) throw new Error('an invariant or a check does not end within a minute of virtual time');
  return work;
}

function resultSoFar({ plan, trace, activeFaults, scheduler, hits }: Simulation): SeedOutcome {
  return {
    seed: plan.seed,
    breaches: [],
    hash: trace.hash,
    counts: { 'port calls': trace.calls },
    faults: Object.fromEntries(activeFaults.injected),
    simulatedMs: scheduler.now / 1_000,
    hits: plan.faults.map((fault) => [...(hits.get(fault) ?? [])]),
    ...(trace.lines && trace.moments && { lines: trace.lines, moments: trace.moments }),
  };
}

/** Counts the stored events of each type in each contract, including the types that never occurred. */
function countEvents({ system, durable }: Simulation): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { name, contract } of system.services) {
    const types = Object.values(contract.events);
    const decoder = new Decoder(types);
    for (const type of types) counts[nameOf(type)] = 0;
    for (const type of durable.of(name).store.events.flatMap(({ event }) => decoder.find(event) ?? []))
      counts[nameOf(type)] = (counts[nameOf(type)] ?? 0) + 1;
  }
  return counts;
}

function notAtRest(invariant: string, what: string[]): Breach {
  return { invariant, subject: '', detail: what.slice(0, 12).join('; ') };
}
