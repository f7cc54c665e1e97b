import type { Bounds, Reaction, Worker } from '../design/design.ts';
import { partsOf } from '../design/lookups.ts';
import type { Call } from '../play/provider.ts';
import { callsOf, describeCall, isAdrift, isOverdue, isWoken, keyOf } from './calls.ts';
import { traitsOf, type Finding, type Observed } from './observed.ts';

/** Calls that begin this close together are within a second by any clock. */
const SECOND_MS = 950;

/** The provider sees no more calls at once, or in a second, than a worker's limits allow. */
export function* judgeLimits(observed: Observed): Iterable<Finding> {
  for (const part of partsOf(observed.design, 'worker', 'reaction')) {
    const { limits } = part;
    if (!limits) continue;
    const calls = callsOf(observed, part.name);
    yield* judgeBounds(observed, part, calls, limits);
    for (const own of Map.groupBy(calls, (call) => keyOf(part, call)).values())
      yield* judgeBounds(observed, part, own, limits.each ?? {});
  }
}

function* judgeBounds(observed: Observed, part: Worker | Reaction, calls: Call[], bounds: Bounds): Iterable<Finding> {
  const { atOnce = Infinity, perSecond = Infinity } = bounds;
  const held = calls.filter((call) => !isAdrift(observed, call));
  const crowds = held.map((call) => ({
    running: held.filter(({ cameAt, endedAt }) => cameAt <= call.cameAt && call.cameAt < endedAt),
    recent: held.filter(({ beganAt }) => beganAt <= call.beganAt && call.beganAt < beganAt + SECOND_MS),
  }));
  const toFinding = (crowd: Call[], limit: string): Finding => ({
    oracle: 'the-provider-sees-the-limits-hold',
    part: part.name,
    detail: `${crowd.length} calls exceed ${limit}: ${crowd.slice(0, 5).map(describeCall).join('; ')}`,
    traits: traitsOf({
      overdue: limit.startsWith('atOnce') && crowd.some((call) => isOverdue(part, call)),
      woken: crowd.some((call) => isWoken(observed, call)),
    }),
  });
  const together = crowds.find(({ running }) => running.length > atOnce);
  if (together) yield toFinding(together.running, `atOnce: ${atOnce}`);
  const hurried = crowds.find(({ recent }) => recent.length > perSecond);
  if (hurried) yield toFinding(hurried.recent, `perSecond: ${perSecond}`);
}
