import type { ArmedFault, CallOutcome } from '../faults/active-faults.ts';
import { describeOperation } from '../faults/describe-fault.ts';
import type { PortOperation } from './port-operation.ts';
import type { SimulatedProcess } from './process.ts';

/**
 * Carries a port call from a process to its dependency, and the answer back: late, never, or as an error, as the active
 * faults say. A call in flight when its caller dies may still have its effect.
 */
function callPort<T>(
  process: SimulatedProcess,
  operation: PortOperation,
  work: () => Promise<T>,
  about?: () => string,
): Promise<T> {
  if (process.dead) return never();
  const { trace, activeFaults, scheduler } = process.environment;
  trace.calls += 1;
  const outcome = activeFaults.outcomeOf(process.machine.name, operation);
  trace.note(process, describeCall(operation, outcome), about);
  if (injectBeforeEffect(outcome, operation)) return never();
  return new Promise((resolve, reject) => {
    const answer = (give: () => void): void => {
      if (!injectAfterEffect(outcome, operation, process)) returnAnswer(process, give);
    };
    const arrive = (): void => {
      if (process.dead && !(operation.changes && process.delayRandom.next() < 0.5)) return;
      if (outcome === 'refused' || activeFaults.isDown(operation.target))
        return answer(() => reject(operation.refusedError()));
      work().then(
        (value) =>
          answer(() => {
            if (outcome === 'lost') tellLoss(process, operation);
            if (outcome === 'lost' || (operation.changes && activeFaults.isDown(operation.target)))
              reject(operation.unknownOutcomeError());
            else resolve(value);
          }),
        (error: unknown) => answer(() => reject(error)),
      );
    };
    const there = drawArrivalUs(process, operation);
    if (hasEffect(outcome, 'stalls-before')) process.later(there, arrive);
    else if (there === 0) arrive();
    else scheduler.after(there, arrive);
  });
}

/** Makes port calls of one process. */
export type PortCaller = <T>(operation: PortOperation, work: () => Promise<T>, about?: () => string) => Promise<T>;

export function createPortCaller(process: SimulatedProcess): PortCaller {
  return (operation, work, about) => callPort(process, operation, work, about);
}

/**
 * Delivers something from a dependency to a process that consumes it, and its answer back.
 * @param onLostAnswer called when the answer does not arrive; its result counts instead
 */
export function deliver<T>(
  process: SimulatedProcess,
  {
    operation,
    work,
    about,
    onLostAnswer,
  }: {
    operation: PortOperation;
    work: () => Promise<T>;
    about?: () => string;
    onLostAnswer: () => Promise<T>;
  },
): Promise<T> {
  if (process.dead) return never();
  const { trace, activeFaults } = process.environment;
  return new Promise((resolve, reject) => {
    const begin = (): void => {
      if (activeFaults.isDown(operation.target)) return void process.later(100_000, begin);
      trace.calls += 1;
      const outcome = activeFaults.outcomeOf(process.machine.name, operation);
      trace.note(process, describeCall(operation, outcome), about);
      if (injectBeforeEffect(outcome, operation)) return;
      if (process.paused) process.later(0, () => go(outcome));
      else go(outcome);
    };
    const go = (outcome: CallOutcome): void => {
      work().then(
        (value) => {
          if (injectAfterEffect(outcome, operation, process)) return;
          if (outcome === 'lost') tellLoss(process, operation);
          if (outcome === 'lost' || activeFaults.isDown(operation.target)) onLostAnswer().then(resolve, reject);
          else returnAnswer(process, () => resolve(value));
        },
        (error: unknown) => {
          if (!injectAfterEffect(outcome, operation, process)) returnAnswer(process, () => reject(error));
        },
      );
    };
    process.later(drawArrivalUs(process, operation), begin);
  });
}

function tellLoss({ environment }: SimulatedProcess, { name }: PortOperation): void {
  environment.trace.tell(() => ({
    kind: 'fault',
    text: `${describeOperation(name)} takes effect, but its answer is lost: the caller gets an error`,
  }));
}

/** Returns a promise that never settles. Each is new, since a shared one would keep all its waiters in memory. */
function never(): Promise<never> {
  return new Promise(() => undefined);
}

/** Injects the call's armed fault, unless it belongs after the effect. @returns whether the call ends here. */
function injectBeforeEffect(outcome: CallOutcome, operation: PortOperation): boolean {
  if (!isArmedFault(outcome) || comesAfterEffect(outcome)) return false;
  outcome.inject(operation);
  return outcome.effect === 'crash-before';
}

/** Injects a fault that belongs after the effect. @returns whether it was a crash; the call then ends here. */
function injectAfterEffect(outcome: CallOutcome, operation: PortOperation, process: SimulatedProcess): boolean {
  if (!isArmedFault(outcome) || !comesAfterEffect(outcome)) return false;
  if (!process.dead) outcome.inject(operation);
  return outcome.effect === 'crash-after';
}

function comesAfterEffect({ effect }: ArmedFault): boolean {
  return effect === 'crash-after' || effect === 'stalls-after';
}

function hasEffect(outcome: CallOutcome, effect: ArmedFault['effect']): boolean {
  return isArmedFault(outcome) && outcome.effect === effect;
}

function isArmedFault(outcome: CallOutcome): outcome is ArmedFault {
  return typeof outcome === 'object';
}

function describeCall({ name }: PortOperation, outcome: CallOutcome): string {
  if (outcome === 'usual') return name;
  return `${name} ${isArmedFault(outcome) ? outcome.effect : outcome}`;
}

function returnAnswer(process: SimulatedProcess, give: () => void): void {
  const us = drawDelayUs(process);
  if (us > 0 || process.paused) process.later(us, give);
  else if (!process.dead) give();
}

/** Draws the time until a call or a delivery arrives, which includes the rest of a slow server's stall. */
function drawArrivalUs(process: SimulatedProcess, { target }: PortOperation): number {
  const { activeFaults, scheduler } = process.environment;
  return drawDelayUs(process) + activeFaults.slowServer.waitUs(target, scheduler.now);
}

/** Draws the latency of a port call: often none, mostly a few milliseconds, rarely up to 40. */
function drawDelayUs({ delayRandom, machine: { slowness } }: SimulatedProcess): number {
  const drawn = delayRandom.next();
  if (drawn < 0.4 && slowness === 1) return 0;
  const ms = drawn < 0.96 ? delayRandom.next() * 3 : delayRandom.next() * 40;
  return ms * 1_000 * slowness;
}
