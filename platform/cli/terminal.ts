import type { Screen } from '@tradewind/client/progress.ts';
import type { Manifest } from '@tradewind/declaration/manifest.ts';
import type { SystemNames } from './system-names.ts';

/** What a command needs of the terminal and the process. */
export interface Terminal {
  env: NodeJS.ProcessEnv;
  /** Writes a line, or several. */
  out(text: string): void;
  err(text: string): void;
  /** Resolves when all of `out` is written. @throws Error why it cannot be */
  written?(): Promise<void>;
  /** Where long work shows how far it is. */
  screen: Screen;
  /** Whether `out` shows colours. */
  colour: boolean;
  /** Aborts at Ctrl-C. A command that asks for it must then end by itself, with INTERRUPTED. */
  interrupted(): AbortSignal;
}

/** The system that is meant where no other is named: by `start`, by the releases' announcements, and in a cluster. */
export interface DefaultSystem {
  name: string;
  file: string;
}

/** A system's own words, for help, tables and messages. */
export interface Wording {
  /** What its messages are correlated by, such as `order`. Default: `key`. */
  keyName?: string | undefined;
  /** For each field of a request, the options that it may come from, so that a refusal names the option. Default: the option of the same name. */
  fieldOptions?: Record<string, string[]> | undefined;
}

/** What a command registers itself with. `exit` sets the code that the program ends with; `args` is what it was called with. */
export interface CommandContext extends Terminal {
  edition: { system: DefaultSystem };
  /** The system that the command is about. */
  system: Wording & {
    /** Empty unless help or completion is asked for: to find them may take a second. */
    names: SystemNames;
    /** May load the system's files. @throws Error in one line */
    manifest(): Promise<Manifest>;
  };
  args: string[];
  exit(code: number): void;
}

/** Exit code of what Ctrl-C ended. */
export const INTERRUPTED = 130;

/** What the user asked for cannot be done: one line, exit 2. */
export class UserError extends Error {
  override readonly name: string = 'UserError';
}

/** Exit code of what may have been done or not. */
export const UNCERTAIN = 4;

/** No certain answer came to a request that changes something: one line that says how to ask again, and the exit code. */
export class UncertainOutcome extends UserError {
  override readonly name = 'Uncertain';
  readonly exitCode: number;
  constructor(message: string, exitCode = UNCERTAIN) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** What an error says, in one line. */
export function firstLine(error: unknown): string {
  const { message, errors } = error as { message?: string; errors?: unknown[] };
  const text = message || String(errors?.[0] ?? error); // several refused connections come together, without a message
  return text.split('\n')[0] ?? text;
}

/** Waits for the output. @throws UserError where it cannot be written, such as to a full disk. */
export async function flushOutput({ written }: Terminal): Promise<void> {
  await written?.().catch((error: Error) => {
    throw new UserError(`the output cannot be written: ${error.message}`);
  });
}

/** Writes a result: as JSON, or as people read it. */
export function writeResult({ out }: Terminal, json: true | undefined, value: unknown, text: () => string): void {
  out(json ? JSON.stringify(value, null, 2) : text());
}
