import { mapTransientErrors, sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import { tasksErrors } from '../port.ts';

/** SQLSTATE that the functions of the first migration raise when others have ended the session. */
export const SESSION_OVER = 'TW001';
/** SQLSTATE that a step raises when its messages were routed by an outdated topology. */
export const TOPOLOGY_CHANGED = 'TW002';

const toUnavailable = mapTransientErrors(tasksErrors, 'tasks-unavailable');

/** Turns errors of the driver and the server into the port's. Those that a retry would not change stay as they are. */
export function asTasksError(error: unknown): unknown {
  return isSessionOver(error) || isTopologyChanged(error) ? error : toUnavailable(error);
}

export function isTopologyChanged(error: unknown): boolean {
  return sqlstate(error) === TOPOLOGY_CHANGED;
}

export function isSessionOver(error: unknown): boolean {
  return sqlstate(error) === SESSION_OVER;
}
