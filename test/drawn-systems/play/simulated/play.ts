import { setImmediate } from 'node:timers/promises';
import { describeFault } from '@tradewind/run/loader/faults/describe-fault.ts';
import { loadSystemFile } from '@tradewind/run/loader/load-system.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import type { Driver } from '@tradewind/simulation/driver.ts';
import type { Plan } from '@tradewind/simulation/plan/plan.ts';
import { GATEWAY } from '@tradewind/simulation/plan/targets.ts';
import { releaseScenario } from '@tradewind/simulation/releases/scenario.ts';
import { platformScenario } from '@tradewind/simulation/run-simulation.ts';
import type { Scenario, SeedOutcome } from '@tradewind/simulation/scenario.ts';
import { toSimulated } from '@tradewind/simulation/simulated-system.ts';
import type { Design } from '../../design/design.ts';
import { dependsOnOrder, partsOf, servicesOf } from '../../design/lookups.ts';
import type { Visit } from '../../design/visits.ts';
import { judge } from '../../oracles/judge.ts';
import type { Finding, Observed } from '../../oracles/observed.ts';
import { judgeDeclaration, judgeRefusedRelease } from '../../oracles/starts.ts';
import { countWork } from '../counts.ts';
import { writeProject, type Project } from '../project.ts';
import { SIMULATED, SimulatedRun } from './run.ts';
import type { Outcome, Trial } from '../trial.ts';

/** Prints a trial's system, loads it as a user's file, plays it in the simulation, and asks the oracles and the ledger. */
export async function playSimulated(trial: Trial): Promise<Outcome & { observed?: Observed }> {
  const { design } = trial;
  using project = writeProject(design, SIMULATED);
  const used = [...project.old!.used.union((project.new ?? project.old!).used)];
  let played: SimulatedRun | undefined;
  const driver: Driver<Visit> = {
    kind: 'driver',
    plan: () => ({ steps: [] }),
    begin: (simulation, clients) => (played = new SimulatedRun(trial, simulation, clients)),
  };
  const scenario = await loadScenario(trial, project, driver).catch(describeFault);
  const { hasMisspelt } = project.old!;
  if (typeof scenario === 'string')
    return { findings: judgeDeclaration(design, hasMisspelt, scenario), counts: { 'refused systems': 1 }, used };
  if (hasMisspelt) return { findings: judgeDeclaration(design, hasMisspelt, undefined), counts: {}, used };
  const plan = trial.plan ? fit(trial.plan, design) : drawPlan(trial, scenario);
  const run = await play(scenario, { ...plan, steps: trial.visits.filter(({ isSetUp }) => !isSetUp) });
  const observed = played?.observed;
  return { ...conclude(trial, run, observed), used, plan, observed };
}

async function loadScenario({ design }: Trial, project: Project, driver: Driver<Visit>): Promise<Scenario<Plan>> {
  const load = async (file: string) => toSimulated(await loadSystemFile(file), driver);
  const old = await load(project.old!.file);
  if (!project.new) return platformScenario(old);
  const rules = { order: [], rollsBack: design.release?.rollsBack === true };
  return releaseScenario({ old, new: await load(project.new.file) }, rules);
}

function drawPlan({ seed, isCalm }: Trial, scenario: Scenario<Plan>): NonNullable<Trial['plan']> {
  const { steps, ...plan } = scenario.createPlan(seed);
  return isCalm ? { ...plan, faults: [], hintLoss: 0 } : plan;
}

/** Leaves out of a plan what shrinking has left out of its design. */
function fit({ release, ...plan }: NonNullable<Trial['plan']>, design: Design): NonNullable<Trial['plan']> {
  const replicas = Object.entries(plan.replicas).filter(([name]) => [...servicesOf(design), GATEWAY].includes(name));
  return { ...plan, replicas: Object.fromEntries(replicas), ...(design.release && { release }) };
}

async function play(scenario: Scenario<Plan>, plan: Plan): Promise<SeedOutcome> {
  const unhandled: Breach[] = [];
  const note = (error: unknown) =>
    unhandled.push({ invariant: 'no-uncaught-error', subject: '', detail: describeFault(error) });
  process.on('unhandledRejection', note);
  const outcome = await scenario.run(plan);
  // Node.js reports unhandled rejections only when the event loop turns.
  await setImmediate();
  process.off('unhandledRejection', note);
  return { ...outcome, breaches: [...unhandled, ...outcome.breaches] };
}

function conclude(
  { design }: Trial,
  { breaches }: SeedOutcome,
  observed: Observed | undefined,
): Pick<Outcome, 'findings' | 'counts'> {
  const refused = breaches.find(({ invariant }) => invariant === 'the-release-rolls-out');
  if (refused) return { findings: judgeRefusedRelease(design, refused.detail), counts: { 'refused releases': 1 } };
  // The simulation is right to tell the author of such a view.
  const unordered = partsOf(design, 'view').filter((view) => dependsOnOrder(design, view));
  const isDeserved = ({ invariant, subject }: Breach) =>
    invariant === 'views-ignore-the-order-of-keys' && unordered.some(({ name }) => subject.includes(`${name} `));
  const ofSimulation = breaches
    .filter((each) => !isDeserved(each))
    .map(({ invariant, subject, detail }): Finding => ({
      oracle: invariant,
      part: subject,
      detail,
    }));
  return observed
    ? { findings: [...ofSimulation, ...judge(observed)], counts: countWork(observed) }
    : { findings: ofSimulation, counts: { 'runs without a rest': 1 } };
}
