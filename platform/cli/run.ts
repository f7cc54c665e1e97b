import { acceptUserModules } from '@tradewind/access/user-modules.ts';
import { waitForSignal } from '@tradewind/host/signals.ts';
import { waitForClosedOutput } from '@tradewind/host/closed-output.ts';
import type { Edition } from './edition.ts';
import { runProgram } from './program.ts';
import { INTERRUPTED } from './terminal.ts';

const { env, stdout, stderr } = process;

/** Put before each line for standard error where both streams end up in one. */
const mark = env.MARK_ERRORS ?? '';
const toStderr = (text: string): void => void stderr.write(text.replace(/^(?=.)/gm, mark));

/** A user's system may leave a timer or a socket behind, which must not keep the command from ending. */
const LINGER_MS = 1_000;

/** Runs the command line as this process. */
export async function runCommandLine(edition: Edition): Promise<void> {
  acceptUserModules();
  let interruption: AbortController | undefined;
  let unread = false;
  let unwritten: Error | undefined;
  void waitForClosedOutput(stdout, stderr).then(() => {
    unread = true;
    if (!interruption) process.exit(); // the reader (`head`, `less`) has gone
    interruption.abort();
  });
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') unwritten ??= error;
  });

  // As soon as it is known: what was found holds, though nobody reads it to its end.
  const ends = (code: number): void => {
    process.exitCode = code;
  };
  const code = await runProgram(
    edition,
    process.argv.slice(2),
    {
      env,
      out: (text) => void stdout.write(`${text}\n`),
      err: (text) => toStderr(`${text}\n`),
      screen: mark ? { write: toStderr } : stderr,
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
          stdout.write('', () => setImmediate(() => (unwritten ? reject(unwritten) : resolve()))); // errors are told a moment later
        }),
    },
    ends,
  );
  process.exitCode = unread && code === INTERRUPTED ? 0 : code;
  if (code === INTERRUPTED) process.exit(); // whom it asked may have gone, and it would go on asking
  setTimeout(() => process.exit(), LINGER_MS).unref();
}
