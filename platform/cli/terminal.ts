import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Screen } from '@tradewind/client/progress.ts';
import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { isRefusalList, Refusals } from '@tradewind/messages/refusals.ts';
import type { SystemNames } from './system-names.ts';

/** The output streams, environment and signals that a command uses. */
export interface Terminal {
  env: NodeJS.ProcessEnv;
  /** Writes a line, or several. */
  out(text: string): void;
  err(text: string): void;
  /**
   * Resolves when all output has been written.
   * @throws Error if writing failed
   */
  written?(): Promise<void>;
  /** Says that the command has failed if a closed pipe ends it early. By default, it has printed all that was wanted. */
  mustFinish?(): void;
  /** Sends what the user's code logs with `console` to standard error, so that a program can read the output. */
  reserveOutput?(): void;
  /** The stream on which long-running work shows its progress. */
  screen: Screen;
  /** Whether `out` shows colours. */
  colour: boolean;
  /** Returns a signal that aborts at Ctrl-C. A command that uses it must then end by itself, with INTERRUPTED. */
  interrupted(): AbortSignal;
}

/** The system that applies when no other is named: for `start`, for a platform that names no file, and in a cluster. */
export interface DefaultSystem {
  name: string;
  file: string;
}

/** The user's terms, for help, tables and messages. */
export interface Wording {
  /** The system's word for the key that correlates its messages, such as `order`. Default: `key`. */
  keyName?: string | undefined;
  /**
   * For each field of a request, the options that it may come from, so that a refusal names the option. Default: the
   * option of the same name.
   */
  fieldOptions?: Record<string, string[]> | undefined;
}

/** The context that each command is registered with. `exit` sets the program's exit code; `args` are its arguments. */
export interface CommandContext extends Terminal {
  edition: { system: DefaultSystem };
  /** The system that the command is about. */
  system: Wording & {
    /** The system's names for help and completion. They are empty otherwise, since finding them may take a second. */
    names: SystemNames;
    /**
     * Returns the system's manifest. The call may import the system's source files.
     * @throws Error in one line
     */
    manifest(): Promise<Manifest>;
  };
  args: string[];
  exit(code: number): void;
}

/** The exit code of a command that Ctrl-C ended. */
export const INTERRUPTED = 130;

/** An error that is shown to the user in one line, and ends the command with exit code 2. */
export class UserError extends Error {
  override readonly name: string = 'UserError';
}

/** The exit code of a command whose change may or may not have been made. */
export const UNCERTAIN = 4;

/** The error for a change whose outcome is unknown. Its message says how to retry safely. */
export class UncertainOutcome extends UserError {
  override readonly name = 'Uncertain';
  readonly exitCode: number;
  constructor(message: string, exitCode = UNCERTAIN) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Returns the first line of an error's message. */
export function firstLine(error: unknown): string {
  const { message, errors } = asRecord(error) as { message?: string; errors?: unknown[] };
  // Several refused connections arrive as one AggregateError, which has no message.
  const text = message || (errors?.[0] ? String(errors[0]) : errorMessage(error));
  return text.split('\n')[0] ?? text;
}

/** Returns the lines to print of an error: all of a list of refusals, and otherwise the first. */
export function linesOf(error: unknown): string[] {
  const isList = (each: unknown, depth: number): boolean =>
    each instanceof Refusals || (depth > 0 && each instanceof Error && isList(each.cause, depth - 1));
  const message = errorMessage(error);
  return isRefusalList(message) || isList(error, 2) ? message.split('\n') : [firstLine(error)];
}

/** Waits for the output. @throws UserError where it cannot be written, such as to a full disk. */
export async function flushOutput({ written }: Terminal): Promise<void> {
  await written?.().catch((error: Error) => {
    throw new UserError(`the output cannot be written: ${error.message}`);
  });
}

/** Prints a result, as JSON or as text. */
export function writeResult({ out, env }: Terminal, json: true | undefined, value: unknown, text: () => string): void {
  out(json ? JSON.stringify(value, null, env['JSON_ON_ONE_LINE'] ? 0 : 2) : text());
}
