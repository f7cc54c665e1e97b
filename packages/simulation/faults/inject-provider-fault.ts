import { RetryAfter } from '@tradewind/core/workers/retries.ts';
import type { Fault, ProviderFault } from '../plan/faults.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { describeFault } from './describe-fault.ts';

type Timed<Kind extends ProviderFault['kind']> = Extract<Fault, { kind: Kind }>;

const HOUR_MS = 3_600_000;

/** Injects a fault of the provider behind a user's port. A story has the fault from the first call that it hits. */
export function injectProviderFault(fault: Fault & ProviderFault, simulation: Simulation): void {
  switch (fault.kind) {
    case 'hung-call':
      return injectHungCall(fault, simulation);
    case 'dead-keys':
      return injectDeadKeys(fault, simulation);
    case 'odd-retry-after':
      return injectOddRetryAfter(fault, simulation);
  }
}

/** The hung call ends with its process, and then has no effect. */
function injectHungCall(fault: Timed<'hung-call'>, simulation: Simulation): void {
  const { activeFaults } = simulation;
  let calls = 0;
  const end = activeFaults.providers.begin(fault.target, ({ process, madeFor }) => {
    calls += 1;
    if (calls < fault.nth || activeFaults.isCalm) return undefined;
    end();
    noteHit(fault, simulation, madeFor.correlationId);
    const { promise: until, resolve } = Promise.withResolvers<void>();
    const settle = activeFaults.linger();
    process.atEnd(settle);
    process.later(fault.ms * 1_000, () => {
      settle();
      resolve();
    });
    return { type: 'hangs', until };
  });
}

/** A call's key is that of its worker's `limits.each`, and otherwise its saga or whatever else has caused it. */
function injectDeadKeys(fault: Timed<'dead-keys'>, simulation: Simulation): void {
  const { activeFaults, scheduler } = simulation;
  const isDead = new Map<string, boolean>();
  let hasBegun = false;
  const end = activeFaults.providers.begin(fault.target, ({ operation, madeFor }) => {
    if (!hasBegun && activeFaults.isCalm) return undefined;
    const key = madeFor.limits?.each ? madeFor.key : madeFor.correlationId;
    if (!isDead.has(key)) isDead.set(key, isDead.size % fault.every === 0);
    if (!hasBegun) {
      hasBegun = true;
      noteHit(fault, simulation, key);
      const settle = activeFaults.linger();
      scheduler.after(fault.ms * 1_000, () => {
        end();
        settle();
      });
    }
    return isDead.get(key) ? { type: 'fails', error: operation.refusedError() } : undefined;
  });
}

function injectOddRetryAfter(fault: Timed<'odd-retry-after'>, simulation: Simulation): void {
  const { activeFaults, scheduler, clock } = simulation;
  let hasHit = false;
  const end = activeFaults.providers.begin(fault.target, () => {
    if (!hasHit) noteHit(fault, simulation);
    hasHit = true;
    const wait = fault.wait === 'zero' ? '0' : new Date(clock.now() - HOUR_MS).toUTCString();
    return { type: 'fails', error: new RetryAfter(wait) };
  });
  scheduler.after(fault.ms * 1_000, end);
}

function noteHit(fault: Fault & ProviderFault, { activeFaults, trace }: Simulation, key?: string): void {
  activeFaults.countInjected(fault.kind);
  trace.tell(() => ({ kind: 'fault', ...describeFault(fault, key) }));
}
