import { CodedError } from '@tradewind/messages/errors.ts';
import { logErrors } from '../port.ts';
import type { KafkaErrorCode } from './error-codes.ts';
import { BrokerConnectionError } from './broker-connection.ts';

/** An error code in a broker's response. */
export class BrokerError extends Error {
  override readonly name: string = 'BrokerError';
  readonly code: KafkaErrorCode;
  constructor(code: KafkaErrorCode, about: string) {
    super(`${about}: ${code}`);
    this.code = code;
  }
}

/** Permanent errors, and the port's code for each. All others are retried: leaders move, brokers restart. */
const FINAL_ERRORS: Partial<Record<KafkaErrorCode, Parameters<typeof logErrors.error>[0] | 'as it is'>> = {
  TOPIC_AUTHORIZATION_FAILED: 'log-forbidden',
  GROUP_AUTHORIZATION_FAILED: 'log-forbidden',
  CLUSTER_AUTHORIZATION_FAILED: 'log-forbidden',
  SASL_AUTHENTICATION_FAILED: 'log-credentials-refused',
  UNSUPPORTED_SASL_MECHANISM: 'log-credentials-refused',
  ILLEGAL_SASL_STATE: 'log-credentials-refused',
  MESSAGE_TOO_LARGE: 'message-too-large',
  RECORD_LIST_TOO_LARGE: 'message-too-large',
  INVALID_TOPIC_EXCEPTION: 'topic-unknown',
  TOPIC_ALREADY_EXISTS: 'as it is',
  UNSUPPORTED_VERSION: 'as it is',
  INVALID_GROUP_ID: 'as it is',
  INVALID_SESSION_TIMEOUT: 'as it is',
  INCONSISTENT_GROUP_PROTOCOL: 'as it is',
  INVALID_PARTITIONS: 'as it is',
  INVALID_REPLICATION_FACTOR: 'as it is',
  INVALID_CONFIG: 'as it is',
  INVALID_REQUEST: 'as it is',
  POLICY_VIOLATION: 'as it is',
  INVALID_RECORD: 'as it is',
};

const CONNECTION_ERRORS = {
  disconnected: 'log-unavailable',
  'credentials-refused': 'log-credentials-refused',
  unsupported: 'log-unsupported',
} as const;

/** Whether the same call may succeed shortly. */
export function isRetriable(error: unknown): boolean {
  if (error instanceof BrokerError) return FINAL_ERRORS[error.code] === undefined;
  if (error instanceof BrokerConnectionError) return error.kind === 'disconnected';
  return error instanceof CodedError && error.canRetry;
}

/** Maps an error of a client or broker to the log port's error. */
export function toLogError(error: unknown): unknown {
  if (error instanceof BrokerConnectionError)
    return logErrors.error(CONNECTION_ERRORS[error.kind], error.message, { cause: error });
  if (!(error instanceof BrokerError)) return error;
  const code = FINAL_ERRORS[error.code] ?? 'log-unavailable';
  return code === 'as it is' ? error : logErrors.error(code, error.message, { cause: error });
}

/**
 * Returns a broker's response if it succeeded.
 * @throws BrokerError if it has an error code.
 */
export function requireSuccess<Answered extends { error: KafkaErrorCode }>(answer: Answered, about: string): Answered {
  if (answer.error !== 'NONE') throw new BrokerError(answer.error, about);
  return answer;
}
