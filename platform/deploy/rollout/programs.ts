import { execFile } from 'node:child_process';
import { addAbortListener } from 'node:events';

export interface ProgramOptions {
  cwd?: string;
  /** Text for the program's standard input. */
  input?: string;
  env?: Record<string, string>;
  /** Sends SIGTERM to the program. Its end is still awaited, since Helm must first record that its release has failed. */
  signal?: AbortSignal | undefined;
}

/** The error for a program that failed. The message is one line; `output` is the program's full output. */
export class ProgramFailed extends Error {
  override readonly name = 'ProgramFailed';
  readonly output: string;
  constructor(message: string, output: string) {
    super(message);
    this.output = output;
  }
}

const MAX_OUTPUT_BYTES = 64_000_000;

/** Runs a program of the PATH, without a shell. @returns what it printed. @throws ProgramFailed */
export function runProgram(
  program: string,
  args: string[],
  { input, env, signal, ...options }: ProgramOptions = {},
): Promise<string> {
  return new Promise((resolve, reject) => {
    const settings = { ...options, env: { ...process.env, ...env }, maxBuffer: MAX_OUTPUT_BYTES };
    const child = execFile(program, args, settings, (error, stdout, stderr) => {
      if (!error) resolve(stdout.trim());
      else if (error.code === 'ENOENT')
        reject(new ProgramFailed(`this needs ${program}, and it is not on the PATH`, ''));
      else reject(new ProgramFailed(`${program}: ${summarize(stderr) || error.message}`, stderr));
    });
    const listener = signal && addAbortListener(signal, () => child.kill());
    child.once('close', () => listener?.[Symbol.dispose]());
    // A write error is ignored, since the program may have ended without reading its input.
    child.stdin?.on('error', () => undefined);
    child.stdin?.end(input);
  });
}

/** Extracts the cause from a program's standard error: Helm's lines from `Error:` on, or other programs' last line. */
function summarize(stderr: string): string {
  const lines = stderr.split('\n').flatMap((line) => line.trim() || []);
  const start = lines.findLastIndex((line) => line.startsWith('Error: '));
  return lines
    .slice(start)
    .join(' ')
    .replace(/^Error: /, '');
}
