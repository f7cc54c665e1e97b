import type { Random } from '@tradewind/chassis/random.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { between, chance, oneOf } from '../plan/draw.ts';
import type { Simulation } from '../runtime/simulation.ts';

const MOST_LATENESS_MS = 1_000;

/** Lists the stored timers of these services, each with the milliseconds until it is due. */
function listDeadlines({ durable, clock }: Simulation, services: string[]): { id: string; inMs: number }[] {
  const timers = services.flatMap((name) => [...durable.of(name).store.timers.values()]);
  return timers.map(({ id, dueAt }) => ({ id, inMs: dueAt - clock.now() }));
}

/** Picks one of a service's timers, if it has any, and runs `task` when that is due, unless the run has come to rest. */
export function atDeadline(simulation: Simulation, service: string, afterMs: number, task: () => void): void {
  const { scheduler, activeFaults, seed } = simulation;
  const coming = listDeadlines(simulation, [service]).filter(({ inMs }) => inMs >= 0);
  if (coming.length === 0) return;
  const { inMs } = oneOf(seededRandom(`${seed}:deadline:${scheduler.now}`), coming);
  scheduler.after((inMs + afterMs) * 1_000, () => void (activeFaults.hasEnded || task()));
}

/** Draws how late a visit's long sleep ends. If a timer is about due, that is mostly within milliseconds of it, best of its own. */
export function drawLatenessMs(simulation: Simulation, visit: string, random: Random): number {
  const all = listDeadlines(simulation, simulation.system.targets.stores);
  const near = all.filter(({ inMs }) => Math.abs(inMs) <= MOST_LATENESS_MS);
  if (near.length === 0 || chance(random, 0.3)) return between(random, 0, MOST_LATENESS_MS);
  const { inMs } = near.find(({ id }) => id.endsWith(visit)) ?? oneOf(random, near);
  return Math.min(MOST_LATENESS_MS, Math.max(0, inMs + between(random, -20, 20)));
}
