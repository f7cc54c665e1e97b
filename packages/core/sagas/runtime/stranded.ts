import type { EventStore } from '@tradewind/event-store/port.ts';
import { neededSteps } from '../domain/needed-steps.ts';
import type { Abilities } from '../domain/roster.ts';
import { underway, type SagaState } from '../domain/state.ts';
import { countNeeds, LONGEST_WAIT_MS, readFirstTimers, type TimerData } from '../timer.ts';

/** The most timers that a start reads to check what they claim. */
const MAX_TIMERS = 50_000;
const LOADED_AT_ONCE = 50;

export type LoadSaga = (saga: string, id: string) => Promise<SagaState | undefined>;

interface Sources {
  store: Pick<EventStore, 'countTimers' | 'dueTimers'>;
  now: number;
  load: LoadSaga | undefined;
}

/** Describes open sagas that a process with these abilities could not take to their end; undefined if there are none. */
export async function findStranded(abilities: Abilities, sources: Sources): Promise<string | undefined> {
  const counted = await countNeeds(sources.store);
  for (const [saga, kinds] of Map.groupBy(counted, (each) => each.saga)) {
    const own = abilities[saga];
    const open = (some: typeof kinds) => {
      const count = some.reduce((sum, { sagas }) => sum + sagas, 0);
      return count === 1 ? `1 saga of ${saga} has not ended` : `${count} sagas of ${saga} have not ended`;
    };
    if (!own) return `${open(kinds)}: keep the saga until then`;
    const newer = kinds.filter(({ inputVersion }) => inputVersion > own.inputVersion);
    if (newer[0]) return `${open(newer)}, with version ${newer[0].inputVersion} of its input: keep that version`;
    const lacks = (step: string) => !own.knows.includes(step);
    const claimed = kinds.flatMap(({ steps }) => steps).find(lacks);
    const step = claimed && (await findReallyNeeded(saga, lacks, claimed, sources));
    if (!step) continue;
    const needing = kinds.filter(({ steps }) => steps.includes(step));
    return `${open(needing)}, and may need the step ${step}: keep it, with retired: true`;
  }
  return undefined;
}

/**
 * Loads the sagas whose timers name a lacking step. A timer may be older than the end of that step: if the step ran beside
 * one that still waits, or if the timer is of a format that was not renewed with each step.
 */
async function findReallyNeeded(
  saga: string,
  lacks: (step: string) => boolean,
  claimed: string,
  { store, now, load }: Sources,
): Promise<string | undefined> {
  const { timers, areAll } = await readFirstTimers(store, now + 2 * LONGEST_WAIT_MS, MAX_TIMERS);
  if (!load || !areAll) return claimed;
  const ids = timers.flatMap(({ id: timerId, data }) => {
    const { needs = '', id = timerId } = (data ?? {}) as TimerData;
    const [name, , ...steps] = needs.split(' ');
    return name === saga && steps.some(lacks) ? [id] : [];
  });
  for (let at = 0; at < ids.length; at += LOADED_AT_ONCE) {
    const states = await Promise.all(ids.slice(at, at + LOADED_AT_ONCE).map((id) => load(saga, id)));
    const sagas = states.flatMap((state) => (state && underway(state)) ?? []);
    const step = sagas.flatMap(neededSteps).find(lacks);
    if (step) return step;
  }
  return undefined;
}
