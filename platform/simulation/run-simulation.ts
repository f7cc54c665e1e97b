import { lastFaultEndsAt } from './plan/faults.ts';
import { WORKLOAD_MS } from './plan/workload.ts';
import { createPlan, type Plan } from './plan/plan.ts';
import type { Scenario, SeedOutcome } from './scenario.ts';
import { shop, type SimulatedSystem } from './simulated-system.ts';
import { fewerReplicas } from './shrink/fewer-replicas.ts';
import { SimulatedUsers } from './client/simulated-users.ts';
import type { Breach } from './checks/breach.ts';
import { compensationFailedOrders, parkedKeysByGroup, pendingWork } from './checks/pending-work.ts';
import { findBreaches } from './checks/find-breaches.ts';
import { injectFault } from './faults/inject-fault.ts';
import { Supervisor } from './runtime/supervisor.ts';
import { faultSource } from './runtime/trace.ts';
import { Simulation } from './runtime/simulation.ts';

/** Every saga must end within this virtual time after the last fault. */
export const LIVENESS_TIMEOUT_MS = 60_000;
/** The set-up has no faults, and takes far less. */
const SET_UP_TIMEOUT_MS = 60_000;
const POLL_INTERVAL_US = 250_000;

/** The whole platform with its users. */
export const platformScenario: Scenario<Plan> = {
  createPlan,
  run: runSimulation,
  shrinkRest: fewerReplicas,
  describe: ({ replicas }) => `replicas ${JSON.stringify(replicas)}`,
};

/** Plays a plan to its end. An error of the simulation itself is reported as a breach too. */
export async function runSimulation(
  plan: Plan,
  { traced = false, system = shop }: { traced?: boolean; system?: SimulatedSystem } = {},
): Promise<SeedOutcome> {
  const simulation = new Simulation(plan, { traced, system });
  try {
    return await runPlan(simulation, plan);
  } catch (error) {
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return {
      ...resultSoFar(plan, simulation),
      breaches: [{ invariant: 'the-simulation-itself', subject: `seed ${plan.seed}`, detail }],
    };
  }
}

/** Plays workload and faults, waits until nothing is in flight, then checks everything. */
async function runPlan(simulation: Simulation, plan: Plan): Promise<SeedOutcome> {
  const supervisor = new Supervisor(simulation);
  const users = new SimulatedUsers(simulation);
  for (const replica of simulation.replicas) supervisor.start(replica);
  users.setUp(plan.catalogue);
  const early: Breach[] = [];
  if (!(await runUntil(simulation, () => !users.busy && allServicesUp(simulation), SET_UP_TIMEOUT_MS)))
    early.push(notSettled('set-up', ['products and customers are not registered']));
  const begun = simulation.scheduler.now;
  schedulePlan(plan, simulation, { supervisor, users });
  const calmAt = begun + Math.max(lastFaultEndsAt(plan.faults), WORKLOAD_MS) * 1_000;
  await runUntil(simulation, () => simulation.scheduler.now >= calmAt, Infinity);
  endFaults(simulation);
  const drained = await drainWork(simulation, users);
  if (drained.length > 0) early.push(notSettled('every-saga-ends', drained));
  const { breaches: found, ledger } = await findBreaches(simulation, users);
  simulation.provider.close();
  const result = resultSoFar(plan, simulation);
  return {
    ...result,
    breaches: [...early, ...found],
    counts: {
      'orders accepted': users.acknowledged.size,
      ...result.counts,
      'duplicates in the log': ledger.duplicatesDelivered,
    },
    drainedMs: (simulation.scheduler.now - calmAt) / 1_000,
  };
}

function resultSoFar({ seed }: Plan, { trace, activeFaults, scheduler }: Simulation): SeedOutcome {
  return {
    seed,
    breaches: [],
    hash: trace.hash,
    counts: { 'port calls': trace.calls },
    faults: Object.fromEntries(activeFaults.injected),
    simulatedMs: scheduler.now / 1_000,
    ...(trace.lines && { lines: trace.lines }),
  };
}

function allServicesUp(simulation: Simulation): boolean {
  return simulation.replicas.every((replica) => replica.running?.handler);
}

function schedulePlan(
  { steps, faults }: Plan,
  simulation: Simulation,
  { supervisor, users }: { supervisor: Supervisor; users: SimulatedUsers },
): void {
  for (const step of steps) simulation.scheduler.after(step.at * 1_000, () => users.perform(step));
  for (const fault of faults)
    simulation.scheduler.after(fault.at * 1_000, () =>
      injectFault(fault, {
        simulation,
        supervisor,
        rebuild: (how) => users.rebuild(how),
        redrive: (group) => users.redrive(group),
      }),
    );
}

/** Ends all faults. Processes that are down restart when their time comes. */
function endFaults(simulation: Simulation): void {
  simulation.trace.note(faultSource, 'none any more');
  simulation.activeFaults.clear();
}

/** @returns what is still in flight at the timeout. */
async function drainWork(simulation: Simulation, users: SimulatedUsers): Promise<string[]> {
  const rest = await runUntil(
    simulation,
    () => {
      // An answer may depend on a parked record.
      for (const { group } of parkedKeysByGroup(simulation)) users.redrive(group);
      if (users.busy || !pendingWork(simulation).next().done) return false;
      const waiting = compensationFailedOrders(simulation);
      if (waiting.length === 0) return true;
      users.resume(waiting);
      return false;
    },
    LIVENESS_TIMEOUT_MS,
  );
  return rest
    ? []
    : [
        ...(users.busy ? ['a user still waits for an answer'] : []),
        ...pendingWork(simulation),
        ...compensationFailedOrders(simulation).map((id) => `the compensation of ${id} has failed`),
        ...parkedKeysByGroup(simulation).map(({ group, keys }) => `${group} has parked ${keys.join(' ')}`),
      ];
}

/** Lets virtual time pass until `condition` holds. @returns whether it did within `ms`. */
async function runUntil({ scheduler }: Simulation, condition: () => boolean, ms: number): Promise<boolean> {
  const end = scheduler.now + ms * 1_000;
  let met = false;
  let over = false;
  const look = (): void => {
    met = condition();
    over = scheduler.now >= end;
    if (!met && !over) scheduler.after(POLL_INTERVAL_US, look);
  };
  look();
  await scheduler.run(() => met || over);
  return met;
}

function notSettled(invariant: string, what: string[]): Breach {
  return { invariant, subject: 'the platform', detail: what.slice(0, 12).join('; ') };
}
