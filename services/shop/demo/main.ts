import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { waitForSignal } from '@tradewind/host/signals.ts';
import { waitForClosedOutput } from '@tradewind/host/closed-output.ts';
import { formatReport } from './report.ts';
import { runDemo } from './run.ts';

/** `make demo`: exit codes as of `runDemo`, and 2 where it could not run. */
const { env, stdout } = process;
const say = (line: string) => void stdout.write(`${line}\n`);
// Registered first: a signal at any moment must not leave PostgreSQL behind.
const told = Promise.race([waitForSignal(), waitForClosedOutput(stdout, process.stderr)]);

try {
  process.exitCode = await runDemo(env, {
    say,
    onReport: (run) => say(`\n${formatReport(run)}`),
    screen: stdout,
    stopRequested: told,
  });
  if (process.exitCode === 130) process.exit(); // the demo's clients would go on asking
} catch (error) {
  process.stderr.write(`tradewind: ${errorMessage(error)}\n`);
  process.exitCode = 2;
}
