import type { Plan } from './events.ts';

/**
 * The capabilities of one process, by saga: the plan that it would give a new saga, all steps that it knows, and the
 * version of the input. `plan` and `knows` have the signatures of steps. Where those differ from the names, `fullPlan`
 * is the plan itself. `writtenInput` is set if the process still writes an older version of the input.
 */
export type Abilities = Record<
  string,
  { plan: Plan; fullPlan?: Plan; knows: readonly string[]; inputVersion: number; writtenInput?: number }
>;

export interface RosterEntry {
  /** When the process started, in epoch milliseconds. */
  since: number;
  sagas: Abilities;
}

/** The running processes of a service, keyed by a unique id. */
export type Roster = Record<string, RosterEntry>;

/**
 * Chooses the plan of steps for new sagas: the newest process's plan among those whose steps all processes know. It is
 * always a deployed plan, never a mixture of two. Processes without the saga do not count: they read neither its events
 * nor its timers.
 */
export function choosePlan(roster: Roster, saga: string): Plan | undefined {
  const all = abilitiesIn(roster, saga);
  const isKnown = (step: string) => all.every(({ knows }) => knows.includes(step));
  const chosen = all.find(({ plan }) => stepsOf(plan).every(isKnown));
  return chosen?.fullPlan ?? chosen?.plan;
}

/** Whether every process can read an input of this version. */
export function isInputKnown(roster: Roster, saga: string, version: number): boolean {
  return abilitiesIn(roster, saga).every(({ inputVersion }) => inputVersion >= version);
}

/** Returns the steps of a plan, and their compensations. */
export function stepsOf({ steps, afterwards, undo }: Plan): string[] {
  return ([] as string[]).concat(...steps, ...afterwards, Object.values(undo));
}

/** If no plan suits all processes, finds a step that is in another process's plan and unknown to this process. */
export function findClash(others: Roster, own: RosterEntry): { saga: string; step: string } | undefined {
  for (const [saga, { knows }] of Object.entries(own.sagas)) {
    if (choosePlan({ ...others, own }, saga)) continue;
    const used = abilitiesIn(others, saga).flatMap(({ plan }) => stepsOf(plan));
    const step = used.find((each) => !knows.includes(each));
    if (step !== undefined) return { saga, step };
  }
  return undefined;
}

/** Whether other processes may start sagas that this one could not continue. */
export function knowsLess(others: Roster, own: Abilities): boolean {
  return Object.entries(own).some(([saga, { knows, inputVersion }]) =>
    abilitiesIn(others, saga).some(
      (other) =>
        (other.writtenInput ?? other.inputVersion) > inputVersion ||
        stepsOf(other.plan).some((step) => !knows.includes(step)),
    ),
  );
}

/** Whether all other processes have the same sagas as this one. */
export function areAlike(others: Roster, own: Abilities): boolean {
  return Object.values(others).every(({ sagas }) => JSON.stringify(sagas) === JSON.stringify(own));
}

/** Lists each process's capabilities for a saga, newest process first. */
function abilitiesIn(roster: Roster, saga: string): Abilities[string][] {
  const entries = Object.values(roster).sort((a, b) => b.since - a.since);
  return entries.flatMap(({ sagas }) => (Object.hasOwn(sagas, saga) ? (sagas[saga] ?? []) : []));
}
