import { destination, pino, stdSerializers, stdTimeFunctions, type LogFn } from 'pino';
import type { Logger } from '../logger.ts';
import { hideCredentials, isErrorLike } from '../private-texts.ts';

export interface LoggerOptions {
  /** Default `info`. */
  level?: 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'silent';
  /** A file to append to instead of standard error. */
  file?: string;
  /** Added to each line. */
  service?: string;
  /** Is shown each entry with fields that is logged. */
  observe?: ((entry: LogEntry) => void) | undefined;
}

/** An entry before it is serialised: `fields.err` is still what was thrown. */
export interface LogEntry {
  service: string | undefined;
  message: string;
  fields: Record<string, unknown>;
}

/** Characters that are buffered while writing fails, as on a full disk. What exceeds them is lost. */
const MAX_BUFFERED = 1_000_000;

/**
 * What is logged of an error besides type, message and stack. Drivers add more, and it may be somebody's: the row that
 * violates a constraint, or the URL that is invalid, with its password.
 */
const ERROR_FIELDS = [
  ...['code', 'canRetry', 'status', 'errno', 'syscall', 'address', 'port'],
  ...['severity', 'schema', 'table', 'column', 'constraint', 'dataType', 'routine'],
];

/**
 * Logs JSON lines, by default to standard error. It writes synchronously, so that a crash loses no line. If writing
 * fails, the process continues without logging.
 */
export function systemLogger({ level = 'info', file, service, observe }: LoggerOptions = {}): Logger {
  const base = service ? { service, pid: process.pid } : { pid: process.pid };
  const target = destination({
    ...(file === undefined ? { fd: 2 } : { dest: file }),
    sync: true,
    maxLength: MAX_BUFFERED,
  });
  target.on('error', () => undefined);
  const options = { level, base, timestamp: stdTimeFunctions.isoTime, serializers: { err: describeError } };
  return pino({ ...options, ...(observe && { hooks: { logMethod: showingTo(observe) } }) }, target);
}

function showingTo(observe: (entry: LogEntry) => void) {
  return function (this: Logger, args: Parameters<LogFn>, write: LogFn): void {
    write.apply(this, args);
    const [fields, message]: unknown[] = args;
    if (typeof fields !== 'object' || fields === null || typeof message !== 'string') return;
    const { service } = this.bindings() as { service?: string };
    try {
      observe({ service, message, fields: { ...fields } });
    } catch {
      // Whoever logs is often handling an error already, and must get no second one.
    }
  };
}

function describeError(error: unknown): unknown {
  if (typeof error === 'string') return hideCredentials(error);
  if (!isErrorLike(error)) return error;
  const { type, message, stack, ...others } = stdSerializers.err(error);
  return {
    type,
    message: hideCredentials(message),
    stack: hideCredentials(stack),
    ...('errors' in error && Array.isArray(error.errors) && { aggregateErrors: error.errors.map(describeError) }),
    ...Object.fromEntries(ERROR_FIELDS.flatMap((name) => (others[name] === undefined ? [] : [[name, others[name]]]))),
  };
}
