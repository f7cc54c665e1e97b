import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { workload, type WorkloadDefinition } from '@tradewind/core/systems/workload.ts';
import type { Fault } from '../plan/faults.ts';
import { createPlan, type Plan } from '../plan/plan.ts';
import { runSimulation } from '../run-simulation.ts';
import { toSimulated, type SimulatedSystem } from '../simulated-system.ts';
import { tellStory } from '../story/story.ts';

/** Prepares some services for a test, with one visit. */
export function withVisit(services: DeclaredService[], visit: WorkloadDefinition['visits'][string]): SimulatedSystem {
  const assembled = assembleSystem(system('sample', { services }), services);
  return toSimulated(assembled, workload({ count: 1, visits: { visit } }));
}

/** Plays the visit right after the set-up, under exactly these faults. By default each service is one pod. */
export async function play(simulated: SimulatedSystem, faults: Fault[], more: Partial<Plan> = {}) {
  const drawn = createPlan(1, simulated);
  const pods = Object.fromEntries(Object.keys(drawn.replicas).map((name) => [name, 1]));
  const steps = drawn.steps.map((step) => ({ ...step, at: 1 }));
  const plan = { ...drawn, steps, faults, stepTimeoutMs: 10_000, ...more, replicas: { ...pods, ...more.replicas } };
  const outcome = await runSimulation(plan, simulated, { traced: true });
  const story = tellStory(simulated, outcome.moments ?? [], { withReads: true, locate: () => undefined });
  return { ...outcome, story: story.map(({ text }) => text) };
}
