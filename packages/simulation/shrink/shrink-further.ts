import type { Breach } from '../checks/breach.ts';
import type { Fault } from '../plan/faults.ts';
import type { Plan } from '../plan/plan.ts';
import type { FaultTargets } from '../plan/targets.ts';
import type { Trial } from '../scenario.ts';
import { minimise } from './minimise.ts';

/** When shrinking re-aims a fault at an operation, it tries each of that operation's first calls, up to this many. */
const FIRST_CALLS = 4;
const OPERATIONS_TRIED = 3;
const TIMINGS_TRIED = 4;
/** A duration that is longer than all steps and faults of a run take. */
const WHOLE_RUN_MS = 8_000;

/**
 * Shrinks a plan from which nothing can simply be left out. Steps often stay only because they bring a fault to the right
 * port call, or win a race. So each smaller plan is also tried with its faults aimed at the operations that they hit, and
 * with other latencies.
 */
export async function shrinkFurther(
  broken: Plan,
  trial: Trial<Plan>,
  { invariant, needsWorkload }: Breach,
  ports: FaultTargets['ports'] = [],
): Promise<Plan> {
  let plan = await fewerReplicas(broken, trial);
  let outcome = await trial(plan);
  const adopt = async (candidates: Iterable<Plan>): Promise<boolean> => {
    for (const candidate of candidates) {
      const found = await trial(candidate);
      if (!found) continue;
      [plan, outcome] = [candidate, found];
      return true;
    }
    return false;
  };
  const aims = () => plan.faults.map((fault, index) => aimsOf(fault, outcome?.hits?.[index] ?? [], ports));
  for (let index = plan.faults.length - 1; index >= 0; index -= 1)
    await adopt(variantsOf({ ...plan, faults: plan.faults.toSpliced(index, 1) }, aims().toSpliced(index, 1)));
  await minimise(plan.steps, (steps) => adopt(variantsOf({ ...plan, steps }, aims())));
  // The set-up is not shrunk if a visit or a check failed, since either could then fail just for lack of it.
  if (invariant === 'visits-succeed' || invariant === 'checks-succeed' || (needsWorkload && plan.steps.length === 0))
    return plan;
  const optional = outcome?.optional ?? [];
  await minimise(optional, async (kept) => {
    const smaller = { ...plan, omitted: optional.filter((name) => !kept.includes(name)) };
    // If the check also fails without any step, it fails only because the smaller set-up lacks something.
    if (needsWorkload && plan.steps.length > 0 && (await trial({ ...smaller, steps: [], faults: [] }))) return false;
    return adopt(withOtherTimings(smaller));
  });
  await adopt([{ ...plan, stepTimeoutMs: 10_000 }]);
  return plan;
}

/**
 * Lists the operations at which to try a fault. A crash often hits one call while another is in flight, so it is also
 * aimed at the calls that have effects.
 */
function aimsOf(fault: Fault, hits: string[], ports: FaultTargets['ports']): string[] {
  if (!('calls' in fault)) return hits.slice(0, OPERATIONS_TRIED);
  const { service } = fault.replica;
  const own = ports.filter((port) => port.service === service).map(({ target }) => target);
  return [...new Set([...own, ...hits, `store:${service}.append`])];
}

/**
 * Yields variants of a plan with its faults aimed elsewhere.
 * @param aims for each fault, the operations that it is tried at.
 */
function* variantsOf(plan: Plan, aims: string[][]): Iterable<Plan> {
  yield plan;
  const [first] = plan.steps;
  if (!first) return;
  for (let calls = 1; calls <= FIRST_CALLS; calls += 1)
    for (const [index, fault] of plan.faults.entries())
      for (const operation of aims[index] ?? [])
        yield { ...plan, faults: plan.faults.with(index, aim(fault, operation, calls, first.at)) };
  yield* [...withOtherTimings(plan)].slice(1);
}

function* withOtherTimings(plan: Plan): Iterable<Plan> {
  yield plan;
  for (let n = 1; n <= TIMINGS_TRIED; n += 1) yield { ...plan, timing: (plan.timing ?? 0) + n };
}

/** Returns the same fault, aimed at the nth call of one operation after the time `at`. */
function aim(fault: Fault, operation: string, calls: number, at: number): Fault {
  if (fault.kind === 'lost-answers') return { ...fault, at, operation, every: calls, ms: WHOLE_RUN_MS - at };
  if (fault.kind === 'crash' && operation.startsWith('port:')) return { ...fault, at, operation, calls, after: true };
  return 'calls' in fault ? { ...fault, at, operation, calls } : fault;
}

/** Leaves out the one database and second replicas, unless the breach needs them. */
async function fewerReplicas(plan: Plan, trial: Trial<Plan>): Promise<Plan> {
  const { oneDatabase, ...apart } = plan;
  let least = oneDatabase && !(await trial(apart)) ? plan : apart;
  for (const service of Object.keys(plan.replicas)) {
    const needed = plan.faults.some(
      (fault) => 'replica' in fault && fault.replica.service === service && fault.replica.index > 0,
    );
    if (needed || least.replicas[service] === 1) continue;
    const fewer = { ...least, replicas: { ...least.replicas, [service]: 1 } };
    if (await trial(fewer)) least = fewer;
  }
  return least;
}
