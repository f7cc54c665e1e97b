import type { Calling, Worker } from '../design/design.ts';
import { flatten, partsOf } from '../design/lookups.ts';
import type { Data } from '../design/visits.ts';
import type { Call } from '../play/provider.ts';
import { answerTo } from './effects.ts';
import { describeFact } from './facts.ts';
import type { Finding, Observed } from './observed.ts';

export function isApplied({ result }: Call): boolean {
  return result.startsWith('applied');
}

/** Returns the key of a command in the limits of its worker. */
export function keyOf({ limits }: Calling, { tenant, data }: { tenant?: string | undefined; data: Data }): string {
  const by = limits?.each?.by ?? 'tenant';
  return `${tenant} ${by === 'tenant' ? '' : data[by]}`;
}

/** Lists the calls of a worker or a reaction, without those of its undo, in the order in which they began. */
export function callsOf({ calls }: Observed, name: string): Call[] {
  return calls.filter(({ worker, undoes }) => worker === name && !undoes).sort((a, b) => a.beganAt - b.beganAt);
}

/** Whether the process of a call could not answer for it while it ran. No lease can keep others from going on then. */
export function isAdrift({ standstills, leasesMayLapse }: Observed, { process, beganAt, endedAt }: Call): boolean {
  return leasesMayLapse || (standstills.get(process) ?? []).some(({ from, to }) => from <= endedAt && to > beganAt);
}

/** Whether a call began just when its process had woken up. */
export function isWoken({ standstills }: Observed, { process, beganAt }: Call): boolean {
  return (standstills.get(process) ?? []).some(({ to }) => to <= beganAt && beganAt < to + 1_000);
}

export function isOverdue({ deadlineMs = Infinity }: Calling, { beganAt, endedAt }: Call): boolean {
  return endedAt - beganAt > deadlineMs;
}

export function describeCall({ data, beganAt, endedAt, process }: Call): string {
  const clock = (at: number) => new Date(at).toISOString().slice(11, 23);
  return `${data.mark} from ${clock(beganAt)} to ${clock(endedAt)} in ${process}`;
}

/** The provider holds what the workers' events say, a command is the same in each call, and an undo comes after its step. */
export function* judgeCalls(observed: Observed): Iterable<Finding> {
  for (const worker of partsOf(observed.design, 'worker')) {
    const byKey = Map.groupBy(
      observed.calls.filter((call) => call.worker === worker.name),
      ({ key }) => key,
    );
    const facts = observed.facts.filter(({ part }) => part === worker.name);
    const oracle = 'the-provider-holds-what-events-say';
    for (const fact of facts.filter(({ data }) => !byKey.get(data.key!)?.some(isApplied)))
      yield { oracle, part: worker.name, detail: `${describeFact(fact)} has no call` };
    for (const [key, calls] of byKey) {
      const [first] = calls as [Call];
      if (calls.some(isApplied) && !facts.some(({ data }) => data.key === key) && needsEvent(observed, worker, first))
        yield { oracle, part: worker.name, detail: `the call for ${describeCall(first)} has no event` };
      yield* judgeCommand(observed, calls, first.undoes === undefined ? undefined : (byKey.get(first.undoes) ?? []));
    }
  }
}

/** A command that is withdrawn or replaced after a failed call has no event. */
function needsEvent({ design }: Observed, worker: Worker, { data, tenant, undoes }: Call): boolean {
  const steps = partsOf(design, 'saga').flatMap((saga) => flatten(saga.steps));
  const mayStay = steps.some((step) => step.kind === 'send' && step.to === worker.name && step.effect === 'mayStay');
  const hasEvent = ['Did', 'Denied'].includes(answerTo(design, { to: worker.name, tenant, data }));
  return undoes !== undefined || (hasEvent && !mayStay && !mayBeReplaced(design, worker, data.path));
}

/** A later command of its key may replace a command that waits, and so may a later tick of its schedule. */
function mayBeReplaced(design: Observed['design'], worker: Worker, path: string): boolean {
  const isLatestTick = partsOf(design, 'schedule').some(({ name, missed }) => name === path && missed !== 'all');
  return isLatestTick || worker.limits?.each?.keepsLatest === true;
}

/** @param undone the calls of the step, if the command is an undo. */
function* judgeCommand(observed: Observed, calls: Call[], undone: Call[] | undefined): Iterable<Finding> {
  const [first] = calls as [Call];
  const { worker: part } = first;
  if (new Set([...calls, ...(undone ?? [])].map(({ data }) => [data.mark, data.amount, data.fee].join())).size > 1)
    yield {
      oracle: 'an-undo-matches-its-step',
      part,
      detail: `the calls for ${describeCall(first)} differ in their data`,
    };
  if (undone?.length === 0)
    yield { oracle: 'an-undo-follows-its-step', part, detail: `${describeCall(first)} undoes no call` };
  const late = undone?.find(
    (call) =>
      isApplied(call) && call.endedAt > first.beganAt && (call.beganAt > first.beganAt || !isAdrift(observed, call)),
  );
  if (late) {
    const detail = `the step ${describeCall(late)} ends after its undo has begun: ${describeCall(first)}`;
    yield { oracle: 'an-undo-follows-its-step', part, detail, traits: isWoken(observed, late) ? ['woken'] : [] };
  }
}
