import { renameSync, statSync } from 'node:fs';
import { destination, pino, stdSerializers, stdTimeFunctions, type DestinationStream, type LogFn } from 'pino';
import { errorMessage, isErrorLike } from '../error-message.ts';
import type { Logger } from '../logger.ts';
import { hideCredentials } from '../private-texts.ts';

export interface LoggerOptions {
  /** The lowest level that is logged. Default `info`. */
  level?: 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal' | 'silent';
  /** A file to append to instead of standard error. */
  file?: string;
  /** At this size `file` is rotated to `FILE.1`, which replaces the previous one. Default: no limit. */
  maxFileBytes?: number;
  /** The service name to add to each line. */
  service?: string;
  /** Called with each entry that is logged. */
  observe?: ((entry: LogEntry) => void) | undefined;
}

/** An entry before it is serialised: `fields.err` is still what was thrown. */
export interface LogEntry {
  service: string | undefined;
  /** The name of the entry's level, such as `warn`. */
  level?: string | undefined;
  message: string;
  /** The entry's own fields, and those of its logger. */
  fields: Record<string, unknown>;
}

/** Characters that are buffered while writing fails, as on a full disk. What exceeds them is lost. */
const MAX_BUFFERED = 1_000_000;

/**
 * The error fields that are logged besides type, message and stack. Drivers add others that may be private, such as the
 * row that violates a constraint, or an invalid URL with its password.
 */
const ERROR_FIELDS = [
  ...['code', 'canRetry', 'status', 'errno', 'syscall', 'address', 'port'],
  ...['severity', 'schema', 'table', 'column', 'constraint', 'dataType', 'routine'],
];

/**
 * Logs JSON lines, by default to standard error. It writes synchronously, so that a crash loses no line. If writing
 * fails, the process continues without logging.
 */
export function systemLogger({ level = 'info', file, maxFileBytes, service, observe }: LoggerOptions = {}): Logger {
  const base = service ? { service, pid: process.pid } : { pid: process.pid };
  const target = file !== undefined && maxFileBytes ? openRotating(file, maxFileBytes) : openDestination(file);
  const options = { level, base, timestamp: stdTimeFunctions.isoTime, serializers: { err: describeError } };
  return pino({ ...options, ...(observe && { hooks: { logMethod: showingTo(observe) } }) }, target);
}

/** Returns a child of an application's logger that logs only the harmless fields of an error, as `systemLogger` does. */
export function withSafeErrors(logger: Logger): Logger {
  return logger.child({}, { serializers: { err: describeError } });
}

function openDestination(file: string | undefined): ReturnType<typeof destination> {
  const target = destination({
    ...(file === undefined ? { fd: 2 } : { dest: file }),
    sync: true,
    maxLength: MAX_BUFFERED,
  });
  return target.on('error', () => undefined);
}

function openRotating(file: string, maxBytes: number): DestinationStream {
  let target = openDestination(file);
  let bytes = statSync(file).size;
  const rotate = () => {
    bytes = 0;
    try {
      if (statSync(file, { throwIfNoEntry: false })) renameSync(file, `${file}.1`);
      const full = target;
      target = openDestination(file);
      full.end();
    } catch {
      // If the rotation fails, logging continues in the open file until the next attempt.
    }
  };
  return {
    write(line) {
      if (bytes >= maxBytes) rotate();
      bytes += Buffer.byteLength(line);
      target.write(line);
    },
  };
}

function showingTo(observe: (entry: LogEntry) => void) {
  return function (this: Logger, args: Parameters<LogFn>, write: LogFn, level: number): void {
    write.apply(this, args);
    const [first, second]: unknown[] = args;
    const [fields, message] =
      typeof first === 'object' ? [first instanceof Error ? { err: first } : first, second] : [{}, first];
    const { service, ...bound } = this.bindings() as { service?: string };
    try {
      const text = typeof message === 'string' ? message : '';
      observe({ service, level: this.levels.labels[level], message: text, fields: { ...bound, ...fields } });
    } catch {
      // An observer's error is ignored: code that logs is often handling an error already, and must not get a second
      // one.
    }
  };
}

function describeError(error: unknown): unknown {
  if (!isErrorLike(error) || typeof error.stack !== 'string')
    return error === undefined ? error : hideCredentials(errorMessage(error));
  const { type, message, stack, ...others } = stdSerializers.err(error);
  return {
    type,
    message: hideCredentials(message),
    stack: hideCredentials(stack),
    ...('errors' in error && Array.isArray(error.errors) && { aggregateErrors: error.errors.map(describeError) }),
    ...Object.fromEntries(ERROR_FIELDS.flatMap((name) => (others[name] === undefined ? [] : [[name, others[name]]]))),
  };
}
