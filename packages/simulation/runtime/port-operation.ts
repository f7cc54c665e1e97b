import { tokenErrors } from '@tradewind/chassis/auth/token-verifier.ts';
import { httpErrors } from '@tradewind/chassis/http/client.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { logErrors } from '@tradewind/log/port.ts';
import { errorCatalogue } from '@tradewind/messages/errors.ts';
import { tasksErrors } from '@tradewind/tasks/port.ts';
import type { Dependency } from '../plan/targets.ts';

/** A method of a port, and the errors that its caller gets when it fails. */
export interface PortOperation {
  /** The dependency and method, such as `store:rooms.append`. */
  name: string;
  target: Dependency;
  /** Whether the operation has an effect, which stays even if its answer is lost. */
  changes: boolean;
  /** Creates the error for a call that was refused and had no effect. */
  refusedError(): Error;
  /** Creates the error for a call that may have taken effect. */
  unknownOutcomeError(): Error;
}

export const simulationErrors = errorCatalogue('simulation', {
  'port-unavailable': { title: 'The simulation refused a call of a port; it had no effect', canRetry: true },
  'port-timeout': {
    title: 'The simulation lost the answer to a call of a port; it may have had its effect',
    canRetry: true,
  },
});

/** The errors that a dependency's caller gets when a call is refused, and when its answer is lost. */
export interface CallErrors {
  refused(): Error;
  lost(): Error;
}

const LOST = 'the answer got lost';
const databaseErrors: CallErrors = {
  refused: () => storeErrors.error('store-unavailable', 'the database is down'),
  lost: () => storeErrors.error('store-unavailable', LOST),
};

/** The standard errors of each kind of dependency, keyed by the part of its name before the colon. */
const USUAL_ERRORS = {
  store: databaseErrors,
  model: databaseErrors,
  log: {
    refused: () => logErrors.error('log-unavailable', 'the log is down'),
    lost: () => logErrors.error('log-unavailable', LOST),
  },
  tasks: {
    refused: () => tasksErrors.error('tasks-unavailable', 'the broker is down'),
    lost: () => tasksErrors.error('tasks-unavailable', LOST),
  },
  port: {
    refused: () => simulationErrors.error('port-unavailable'),
    lost: () => simulationErrors.error('port-timeout'),
  },
  http: { refused: () => httpErrors.error('http-unreachable'), lost: () => httpErrors.error('http-interrupted') },
  tokens: { refused: () => tokenErrors.error('keys-unavailable'), lost: () => tokenErrors.error('keys-unavailable') },
} satisfies Record<string, CallErrors>;

/**
 * Creates the operations of one dependency, by method.
 * @param methods `changing` are those that have an effect
 */
export function portOperations<Method extends string>(
  target: Dependency,
  { reading, changing }: { reading: Method[]; changing: Method[] },
  errors?: CallErrors,
): Record<Method, PortOperation> {
  return Object.fromEntries([
    ...reading.map((each) => [each, { ...portOperation(target, each, errors), changes: false }]),
    ...changing.map((each) => [each, portOperation(target, each, errors)]),
  ]) as Record<Method, PortOperation>;
}

/** Describes a single port operation that has an effect. */
export function portOperation(target: Dependency, method: string, given?: CallErrors): PortOperation {
  const errors = given ?? USUAL_ERRORS[target.replace(/:.*/, '') as keyof typeof USUAL_ERRORS];
  return {
    name: `${target}.${method}`,
    target,
    changes: true,
    refusedError: () => errors.refused(),
    unknownOutcomeError: () => errors.lost(),
  };
}
