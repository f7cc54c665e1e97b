import {
  BrokerConnectionError,
  CONNECT_TIMEOUT_MS,
  type BrokerAddress,
  type BrokerConnectionOptions,
} from './broker-connection.ts';
import { errorCodeOf } from './error-codes.ts';

/** The TLS alerts by which a server refuses a client's certificate, as Node.js names them. */
const CERTIFICATE_ALERT = /^ERR_SSL_.*ALERT_(\w*CERTIFICATE\w*|UNKNOWN_CA)$/;

/**
 * Says why a broker refused a new connection, in the same words for both client libraries.
 * @param failure what the library threw or emitted.
 * @returns undefined if the cause is neither the client certificate nor the SASL mechanism.
 */
export function explainRefusal(
  failure: unknown,
  { host, port }: BrokerAddress,
  options: BrokerConnectionOptions,
): BrokerConnectionError | undefined {
  const reason = codesOf(failure)
    .map((code) => reasonFor(code, options))
    .find((each) => each !== undefined);
  return reason === undefined
    ? undefined
    : new BrokerConnectionError('credentials-refused', `${host}:${port} ${reason}`, { cause: failure });
}

/**
 * Closes a connection that takes too long to open, and then has the error to throw. A client library reports a login
 * that was cut off as refused credentials, which nobody would retry.
 */
export function limitConnecting({ host, port }: BrokerAddress, close: () => void) {
  const overdue: { error?: BrokerConnectionError; cancel(): void } = { cancel: () => clearTimeout(timer) };
  const timer = setTimeout(() => {
    overdue.error = new BrokerConnectionError(
      'disconnected',
      `${host}:${port} did not answer within ${CONNECT_TIMEOUT_MS} ms`,
    );
    close();
  }, CONNECT_TIMEOUT_MS);
  return overdue;
}

function reasonFor(code: unknown, { tls, sasl }: BrokerConnectionOptions): string | undefined {
  if (typeof code === 'number') return saslReason(code, sasl?.mechanism);
  const [, alert] = CERTIFICATE_ALERT.exec(String(code)) ?? [];
  if (alert === undefined) return undefined;
  return tls?.clientCertificate
    ? `refused the client certificate (TLS alert ${alert.toLowerCase()}): it has expired, or the broker does not trust its authority`
    : 'requires a client certificate';
}

function saslReason(code: number, mechanism: string | undefined): string | undefined {
  switch (errorCodeOf(code)) {
    case 'UNSUPPORTED_SASL_MECHANISM':
      return `does not offer the SASL mechanism ${mechanism}`;
    case 'ILLEGAL_SASL_STATE':
      return 'takes no user name and password on this listener';
    default:
      return undefined;
  }
}

/** Returns the codes of an error and of all errors that it wraps. */
function codesOf(error: unknown): unknown[] {
  if (typeof error !== 'object' || error === null) return [];
  const { code, apiCode, cause, errors = [] } = error as Record<string, unknown> & { errors?: unknown[] };
  return [code, apiCode, ...[cause, ...errors].flatMap(codesOf)];
}
