import { mapTransientErrors, sqlstate } from '@tradewind/chassis/postgres/errors.ts';
import { tasksErrors } from '../port.ts';

/** The SQLSTATE that the queue's SQL functions raise if another process has ended this session as dead. */
export const SESSION_OVER = 'TW001';
/**
 * The SQLSTATE that a fetch-loop statement raises if the messages that it publishes were routed by an outdated
 * topology.
 */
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
