import { waitForClosedOutput } from './closed-output.ts';
import { waitForSignal } from './signals.ts';

/** The output and the stop signal that a long-running server command gets. */
export interface ServingTerminal {
  say(line: string): void;
  /** Resolves when the program should stop. */
  stopRequested: Promise<unknown>;
}

/**
 * Runs `serve` as this process's main function. The exit code is 0 after a requested stop, and 2, with a one-line
 * reason, if it could not start.
 */
export async function serveUntilSignal(serve: (terminal: ServingTerminal) => Promise<void>): Promise<void> {
  const say = (line: string) => void process.stderr.write(`${line}\n`);
  try {
    // Signals are handled from the start, so that one that arrives while PostgreSQL starts does not leave it running.
    await serve({ say, stopRequested: Promise.race([waitForSignal(), waitForClosedOutput(process.stderr)]) });
  } catch (error) {
    say(`tradewind: ${error instanceof Error ? error.message : String(error)}`);
    process.exit(2);
  }
}
