import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { waitForClosedOutput } from '@tradewind/run/os/closed-output.ts';
import { waitForSignal } from '@tradewind/run/os/signals.ts';
import { formatReport } from './report.ts';
import { runDemo } from './run.ts';

/** The script of `make demo`. Its exit codes are those of `runDemo`, and 2 if it could not run. */
const { env, stdout } = process;
const say = (line: string) => void stdout.write(`${line}\n`);
// The signal handlers are registered first, so that a signal at any moment does not leave PostgreSQL running.
const told = Promise.race([waitForSignal(), waitForClosedOutput(stdout, process.stderr)]);

try {
  process.exitCode = await runDemo(env, {
    say,
    onReport: (run) => say(`\n${formatReport(run)}`),
    screen: stdout,
    stopRequested: told,
  });
  // After an interrupt the process exits at once, since the demo's clients would keep retrying.
  if (process.exitCode === 130) process.exit();
} catch (error) {
  process.stderr.write(`tradewind: ${errorMessage(error)}\n`);
  process.exitCode = 2;
}
