import type { Plan } from '../plan/plan.ts';

/** Leaves out second replicas that no fault needs. */
export async function fewerReplicas(plan: Plan, breaks: (plan: Plan) => Promise<boolean>): Promise<Plan> {
  let least = plan;
  for (const service of Object.keys(plan.replicas)) {
    const needed = plan.faults.some(
      (fault) => 'replica' in fault && fault.replica.service === service && fault.replica.index > 0,
    );
    if (needed || least.replicas[service] === 1) continue;
    const fewer = { ...least, replicas: { ...least.replicas, [service]: 1 } };
    if (await breaks(fewer)) least = fewer;
  }
  return least;
}
