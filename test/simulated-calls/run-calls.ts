import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import { ActiveFaults } from '@tradewind/simulation/faults/active-faults.ts';
import type { Scenario, SeedOutcome } from '@tradewind/simulation/scenario.ts';
import { SimulatedProcess, type ProcessEnvironment } from '@tradewind/simulation/runtime/process.ts';
import { faultSource, Trace } from '@tradewind/simulation/runtime/trace.ts';
import { Scheduler } from '@tradewind/simulation/time/scheduler.ts';
import { CalledReplica } from './called-replica.ts';
import { openCaller } from './caller.ts';
import { createCallsPlan, type CallBurst, type CallsPlan } from './plan.ts';

/** Every call has ended this long after the last burst. */
const END_MS = 20_000;

/** A simulation of only the callers and replicas of one service, without the rest of the platform. */
export const scenario: Scenario<CallsPlan> = {
  createPlan: createCallsPlan,
  run: runCalls,
  describe: ({ replicas, callers, strategy, limit }) => JSON.stringify({ replicas, callers, strategy, limit }),
};

export async function runCalls(plan: CallsPlan, { traced = false }: { traced?: boolean } = {}): Promise<SeedOutcome> {
  const scheduler = new Scheduler();
  const trace = new Trace(() => scheduler.now, traced);
  const breaches: Breach[] = [];
  const environment: ProcessEnvironment = {
    seed: plan.seed,
    scheduler,
    trace,
    activeFaults: new ActiveFaults(),
    reportUncaught: ({ name }, error) =>
      breaches.push({ invariant: 'no-uncaught-error', subject: name, detail: String(error) }),
  };
  const replicas = Array.from({ length: plan.replicas }, (_, index) => new CalledReplica(index, environment));
  const callers = Array.from({ length: plan.callers }, (_, index) => {
    const machine = { name: `caller-${index}`, index: 100 + index, skewMs: 0, slowness: 1 };
    const process = new SimulatedProcess(machine, 1, environment);
    const report = (breach: Breach) => {
      breaches.push(breach);
      trace.note(process, `breaks ${breach.invariant}`, () => `${breach.subject} ${breach.detail}`);
    };
    return { process, http: openCaller(process, { replicas, plan, report }) };
  });
  const faults: Record<string, number> = {};
  for (const fault of plan.faults)
    scheduler.after(fault.at * 1_000, () => {
      faults[fault.kind] = (faults[fault.kind] ?? 0) + 1;
      trace.note(faultSource, JSON.stringify(fault));
      for (const index of fault.replicas) replicas[index]?.inject(fault);
    });
  const calls = { made: 0, waiting: 0 };
  let last = 0;
  for (const step of plan.steps) {
    const caller = callers[step.caller % callers.length];
    if (caller) play(step, caller, calls);
    last = Math.max(last, step.at + step.calls * step.everyMs);
  }
  const end = (last + END_MS) * 1_000;
  scheduler.after(end, () => undefined);
  await scheduler.run(() => scheduler.now >= end || (scheduler.now > last * 1_000 && calls.waiting === 0));
  if (calls.waiting > 0)
    breaches.push({ invariant: 'every-call-ends', subject: 'the callers', detail: `${calls.waiting} still wait` });
  return {
    seed: plan.seed,
    breaches,
    hash: trace.hash,
    faults,
    counts: { calls: calls.made },
    simulatedMs: scheduler.now / 1_000,
    ...(trace.lines && { lines: trace.lines }),
  };
}

function play(
  { at, calls, everyMs, timeoutMs, method }: CallBurst,
  { process, http }: { process: SimulatedProcess; http: HttpClient },
  count: { made: number; waiting: number },
): void {
  const { clock, environment } = process;
  const call = async (client: number): Promise<void> => {
    count.made += 1;
    count.waiting += 1;
    const request = { service: 'called', method, path: '/', headers: {}, client: `10.0.0.${client}` };
    const end = await http.send({ ...request, repeatable: method !== 'POST', deadline: clock.now() + timeoutMs }).then(
      ({ status }) => String(status),
      (error: unknown) => (error instanceof CodedError ? error.code : String(error)),
    );
    count.waiting -= 1;
    environment.trace.note(process, `gets ${end}`);
  };
  for (let n = 0; n < calls; n += 1) process.later((at + n * everyMs) * 1_000, () => void call(n % 20));
}
