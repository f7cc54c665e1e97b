import type { Clock } from './clock.ts';
import type { Logger } from './logger.ts';

export const logLevelNames = ['debug', 'info', 'warn', 'error', 'silent'] as const;
export type LogLevel = (typeof logLevelNames)[number];

/** A service's current log level and, if that is a temporary change, when it ends. */
export interface LogLevelStatus {
  level: string;
  usual: string;
  /** When the usual level returns, in RFC 3339 format. */
  until?: string;
}

export interface LogLevelChange {
  /** The new level. `usual` undoes an earlier change. */
  level: LogLevel | 'usual';
  /** The service to change. Default: all services of the process. */
  service?: string | undefined;
  /** After this time the usual level applies again. */
  forMs: number;
}

interface Entry {
  logger: Logger;
  usual: string;
  until?: number;
  cancel(): void;
}

/** Changes the log levels of this process's services for a limited time. A restart undoes any change. */
export class LogLevels {
  readonly #clock: Clock;
  readonly #entries = new Map<string, Entry>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Registers a service's logger.
   * @returns the same logger. Do not keep child loggers of it: they would not follow a change of the level.
   */
  add(service: string, logger: Logger): Logger {
    this.#entries.set(service, { logger, usual: logger.level, cancel: () => undefined });
    return logger;
  }

  get services(): string[] {
    return [...this.#entries.keys()];
  }

  /** Returns the current log level of each service. */
  status(): Record<string, LogLevelStatus> {
    return Object.fromEntries(
      [...this.#entries].map(([service, { logger, usual, until }]) => [
        service,
        { level: logger.level, usual, ...(until !== undefined && { until: new Date(until).toISOString() }) },
      ]),
    );
  }

  /** Undoes all changes of level, and cancels their timers. */
  close(): void {
    this.change({ level: 'usual', forMs: 0 });
  }

  change({ level, service, forMs }: LogLevelChange): void {
    for (const [name, entry] of this.#entries) {
      if (service !== undefined && service !== name) continue;
      entry.cancel();
      if (level === 'usual') reset(entry);
      else {
        entry.logger.level = level;
        entry.until = this.#clock.now() + forMs;
        entry.cancel = this.#clock.after(forMs, () => reset(entry));
      }
    }
  }
}

function reset(entry: Entry): void {
  entry.logger.level = entry.usual;
  delete entry.until;
}
