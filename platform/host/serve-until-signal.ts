import { waitForClosedOutput } from './closed-output.ts';
import { waitForSignal } from './signals.ts';

/** What a program that serves needs of its terminal. */
export interface ServingTerminal {
  say(line: string): void;
  /** Resolves when the program shall end. */
  stopRequested: Promise<unknown>;
}

/** Runs `serve` as this process. Exit code 0: it was told to stop; 2: it could not start, and one line says why. */
export async function serveUntilSignal(serve: (terminal: ServingTerminal) => Promise<void>): Promise<void> {
  const say = (line: string) => void process.stderr.write(`${line}\n`);
  try {
    // Signals are listened for from the first: one that comes while PostgreSQL starts must not leave it behind.
    await serve({ say, stopRequested: Promise.race([waitForSignal(), waitForClosedOutput(process.stderr)]) });
  } catch (error) {
    say(`tradewind: ${error instanceof Error ? error.message : String(error)}`);
    process.exit(2);
  }
}
