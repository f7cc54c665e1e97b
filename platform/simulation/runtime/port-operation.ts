import { tokenErrors } from '@tradewind/chassis/auth/token-verifier.ts';
import { httpErrors } from '@tradewind/chassis/http/client.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import type { CodedError } from '@tradewind/messages/errors.ts';
import { logErrors } from '@tradewind/log/port.ts';
import { providerErrors } from '@tradewind/payments/provider/port.ts';
import { tasksErrors } from '@tradewind/tasks/port.ts';
import type { Dependency } from '../plan/targets.ts';

/** A method of a port, and the errors that its caller gets when it fails. */
export interface PortOperation {
  /** Such as `store:orders.append`. */
  name: string;
  target: Dependency;
  /** Whether it has an effect, which stays when its answer gets lost. */
  changes: boolean;
  /** Nothing was done. */
  refusedError(): CodedError;
  /** Something may have been done. */
  unknownOutcomeError(): CodedError;
}

const refusedErrors: Record<string, () => CodedError> = {
  store: () => storeErrors.error('store-unavailable', 'the store is down'),
  model: () => storeErrors.error('store-unavailable', 'the database is down'),
  log: () => logErrors.error('log-unavailable', 'the log is down'),
  tasks: () => tasksErrors.error('tasks-unavailable', 'the broker is down'),
  provider: () => providerErrors.error('provider-unavailable'),
  http: () => httpErrors.error('http-unreachable'),
  tokens: () => tokenErrors.error('keys-unavailable'),
};

const unknownOutcomeErrors: Record<string, () => CodedError> = {
  store: () => storeErrors.error('store-unavailable', 'the answer got lost'),
  model: () => storeErrors.error('store-unavailable', 'the answer got lost'),
  log: () => logErrors.error('log-unavailable', 'the answer got lost'),
  tasks: () => tasksErrors.error('tasks-unavailable', 'the answer got lost'),
  provider: () => providerErrors.error('provider-timeout'),
  http: () => httpErrors.error('http-interrupted'),
  tokens: () => tokenErrors.error('keys-unavailable'),
};

/** The operations of one dependency, by method. @param methods `changing` are those that have an effect */
export function portOperations<Method extends string>(
  target: Dependency,
  { reading, changing }: { reading: Method[]; changing: Method[] },
): Record<Method, PortOperation> {
  const [port = ''] = target.split(':');
  const make = (method: Method, changes: boolean): [Method, PortOperation] => [
    method,
    {
      name: `${target}.${method}`,
      target,
      changes,
      refusedError: refusedErrors[port] ?? throwUnknownPort,
      unknownOutcomeError: unknownOutcomeErrors[port] ?? throwUnknownPort,
    },
  ];
  return Object.fromEntries([
    ...reading.map((each) => make(each, false)),
    ...changing.map((each) => make(each, true)),
  ]) as Record<Method, PortOperation>;
}

function throwUnknownPort(): never {
  throw new Error('no such port');
}
