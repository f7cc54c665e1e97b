import { Problem } from '@tradewind/chassis/http/problem.ts';

/** The harm that an erasure may do, each of which an operator can accept. */
export const harms = ['open-sagas', 'namesakes'] as const;
export type Harm = (typeof harms)[number];

/** What a search has found out about one event of a person. */
export interface Finding {
  /** The saga that the event belongs to, as `NAME ID`, if that has not ended. */
  openSaga?: string | undefined;
  /** The person's values that are not erased. `subject` names the field that has their id. */
  personal: { kept: 'sealed' | 'clear'; subject?: string | undefined }[];
}

export interface Obstacle {
  harm: Harm;
  detail: string;
}

const MAX_NAMED = 5;

/** Lists the harm that destroying the key of an id would do: to sagas that still need it, and to other people with that id. */
export function findObstacles(id: string, findings: Finding[]): Obstacle[] {
  const sealed = findings.flatMap(({ personal }) => personal.filter(({ kept }) => kept === 'sealed'));
  if (sealed.length === 0) return [];
  const sagas = [...new Set(findings.flatMap(({ openSaga }) => openSaga ?? []))];
  const subjects = [...new Set(sealed.flatMap(({ subject }) => subject ?? []))].sort();
  const more = sagas.length > MAX_NAMED ? ` and ${sagas.length - MAX_NAMED} more` : '';
  const ofSagas: Obstacle = {
    harm: 'open-sagas',
    detail: `${id} has open sagas, which would go on without the person's data: ${sagas.slice(0, MAX_NAMED).join(', ')}${more}. Let them end, or cancel them.`,
  };
  const ofNamesakes: Obstacle = {
    harm: 'namesakes',
    detail: `${id} has personal data as ${subjects.join(' and as ')}. These may be different people, and they share one key.`,
  };
  return [...(sagas.length > 0 ? [ofSagas] : []), ...(subjects.length > 1 ? [ofNamesakes] : [])];
}

/** @throws Problem `erasure-harmful` for the first obstacle that is not accepted */
export function refuseHarm(obstacles: Obstacle[], accepted: Harm[]): void {
  const obstacle = obstacles.find(({ harm }) => !accepted.includes(harm));
  if (obstacle) throw new Problem('erasure-harmful', `${obstacle.detail} To erase anyway, accept "${obstacle.harm}".`);
}
