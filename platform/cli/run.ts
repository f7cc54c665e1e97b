import { Console } from 'node:console';
import { exitOnUncaught } from '@tradewind/run/loader/faults/uncaught.ts';
import { acceptUserModules } from '@tradewind/run/loader/user-modules.ts';
import { waitForClosedOutput } from '@tradewind/run/os/closed-output.ts';
import { waitForSignal } from '@tradewind/run/os/signals.ts';
import type { Edition } from './edition.ts';
import { runProgram } from './program.ts';
import { INTERRUPTED } from './terminal.ts';

const { env, stdout, stderr } = process;

/**
 * Puts a prefix before each line of standard error, where it is merged with standard output, as in a pod's log. That
 * includes the warnings of Node.js and of the user's code, which would otherwise spoil the output of `--json`.
 */
function markErrors(mark: string): void {
  const write = stderr.write.bind(stderr);
  stderr.write = (chunk: string | Uint8Array, ...rest: unknown[]) =>
    write(
      Buffer.from(chunk)
        .toString()
        .replace(/(?<=^|\n)(?=.)/gs, mark),
      ...(rest as []),
    );
}

/** How long the process may linger after the command. A user's system may leave a timer or a socket behind. */
const LINGER_MS = 1_000;

/** Runs the command line as this process. */
export async function runCommandLine(edition: Edition): Promise<void> {
  if (env.MARK_ERRORS) markErrors(env.MARK_ERRORS);
  acceptUserModules();
  exitOnUncaught('tradewind');
  let interruption: AbortController | undefined;
  let unread = false;
  let mustFinish = false;
  let unwritten: Error | undefined;
  void waitForClosedOutput(stdout, stderr).then(() => {
    unread = true;
    // The reader of the output, such as `head` or `less`, has closed the pipe.
    if (!interruption) process.exit(mustFinish ? 2 : process.exitCode);
    interruption.abort();
  });
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') unwritten ??= error;
  });

  // The exit code is set as soon as it is known, so that it holds even if the output is not read to its end.
  const ends = (code: number): void => {
    process.exitCode = code;
  };
  const code = await runProgram(
    edition,
    process.argv.slice(2),
    {
      env,
      out: (text) => void stdout.write(`${text}\n`),
      err: (text) => void stderr.write(`${text}\n`),
      mustFinish: () => void (mustFinish = true),
      reserveOutput: () => void Object.assign(console, new Console(stderr)),
      screen: stderr,
      colour: stdout.isTTY && stdout.hasColors(env),
      interrupted() {
        if (!interruption) {
          const controller = (interruption = new AbortController());
          void waitForSignal().then(() => controller.abort());
        }
        return interruption.signal;
      },
      written: () =>
        new Promise((resolve, reject) => {
          // Write errors are reported a moment later, so the check waits one turn of the event loop.
          stdout.write('', () => setImmediate(() => (unwritten ? reject(unwritten) : resolve())));
        }),
    },
    ends,
  );
  process.exitCode = unread && !mustFinish && code === INTERRUPTED ? 0 : code;
  // After Ctrl-C the process exits at once, since it might keep retrying against a platform that has gone.
  if (code === INTERRUPTED) process.exit();
  setTimeout(() => process.exit(), LINGER_MS).unref();
}
