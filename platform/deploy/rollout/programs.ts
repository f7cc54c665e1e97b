import { execFile } from 'node:child_process';

export interface ProgramOptions {
  cwd?: string;
  /** For its standard input. */
  input?: string;
  env?: Record<string, string>;
  signal?: AbortSignal;
}

/** A program ended with an error. The message is one line; `output` is all that the program said. */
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
  { input, env, ...options }: ProgramOptions = {},
): Promise<string> {
  return new Promise((resolve, reject) => {
    const settings = { ...options, env: { ...process.env, ...env }, maxBuffer: MAX_OUTPUT_BYTES };
    const child = execFile(program, args, settings, (error, stdout, stderr) => {
      if (!error) resolve(stdout.trim());
      else if (error.code === 'ENOENT')
        reject(new ProgramFailed(`this needs ${program}, and it is not on the PATH`, ''));
      else reject(new ProgramFailed(`${program}: ${summarize(stderr) || error.message}`, stderr));
    });
    child.stdin?.on('error', () => undefined); // it may have ended without reading it
    child.stdin?.end(input);
  });
}

/** Helm goes on for some lines after `Error:`. Other programs say last what went wrong. */
function summarize(stderr: string): string {
  const lines = stderr.split('\n').flatMap((line) => line.trim() || []);
  const start = lines.findLastIndex((line) => line.startsWith('Error: '));
  return lines
    .slice(start)
    .join(' ')
    .replace(/^Error: /, '');
}
