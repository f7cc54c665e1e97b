import type { Plan } from './events.ts';

/** What one process can do, by saga: the plan that it would give a new saga, and all steps that it knows. */
export type Abilities = Record<string, { plan: Plan; knows: readonly string[] }>;

export interface RosterEntry {
  /** When the process started, and when it last renewed this entry, in epoch milliseconds. */
  since: number;
  at: number;
  sagas: Abilities;
}

/** The processes of a service, by an id of each. */
export type Roster = Record<string, RosterEntry>;

/** A process that has not renewed its entry for this long counts as ended. */
export const ROSTER_TTL_MS = 15_000;

/** An entry from the future was written by a clock that was ahead, and would otherwise stay for as long. */
export function withoutEnded(roster: Roster, now: number): Roster {
  return Object.fromEntries(Object.entries(roster).filter(([, { at }]) => Math.abs(now - at) < ROSTER_TTL_MS));
}

/**
 * The plan for new sagas: that of the newest process whose steps every process knows. It is always a plan that somebody
 * has deployed, never a mixture of two.
 */
export function choosePlan(roster: Roster, saga: string): Plan | undefined {
  const entries = Object.values(roster).sort((a, b) => b.since - a.since);
  const isKnown = (step: string) => entries.every(({ sagas }) => sagas[saga]?.knows.includes(step));
  return entries.flatMap(({ sagas }) => sagas[saga]?.plan ?? []).find((plan) => stepsOf(plan).every(isKnown));
}

export function stepsOf({ steps, afterwards }: Plan): string[] {
  return [...steps, ...afterwards].flat();
}

/** A step that another process gives its sagas, which this one does not know, where no plan suits them all. */
export function findClash(others: Roster, own: RosterEntry): { saga: string; step: string } | undefined {
  for (const [saga, { knows }] of Object.entries(own.sagas)) {
    const sharing = Object.entries(others).filter(([, { sagas }]) => sagas[saga]);
    if (choosePlan({ ...Object.fromEntries(sharing), own }, saga)) continue;
    const used = sharing.flatMap(([, { sagas }]) => (sagas[saga] ? stepsOf(sagas[saga].plan) : []));
    const step = used.find((each) => !knows.includes(each));
    if (step !== undefined) return { saga, step };
  }
  return undefined;
}

/** Whether other processes may start sagas that this one could not go on with. */
export function knowsLess(others: Roster, own: Abilities): boolean {
  return Object.values(others).some(({ sagas }) =>
    Object.entries(sagas).some(([saga, { plan }]) => stepsOf(plan).some((step) => !own[saga]?.knows.includes(step))),
  );
}
