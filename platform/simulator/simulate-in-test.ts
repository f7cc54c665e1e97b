import { execFile } from 'node:child_process';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

export interface SimulateInTestOptions {
  /** How many seeds to play. Default 100. */
  seeds?: number;
  /** The first seed to play. Default 1. */
  from?: number;
  /** Plays this seed only, such as one that once had a breach. */
  seed?: number;
  /** With `seed`: writes the records of its log to this file, as lines of JSON. */
  log?: string;
  /** In each seed, restores databases from an earlier backup or loses the log, and then runs the recovery. */
  restores?: boolean;
  /** In each seed, upgrades from this version: a git ref, or a folder. */
  against?: string;
  /** With `against`: services that are always upgraded in this order. */
  order?: readonly string[];
  /** With `against`: false if this release is never rolled back. */
  rollback?: boolean;
}

export interface SimulatedInTest {
  /** The number of seeds that were played. */
  seeds: number;
  /** How often each route answered with each status (`POST /rooms 200`), and each event was stored (`rooms.Added`). */
  seen: Record<string, number>;
}

const COMMAND = fileURLToPath(new URL('../cli/tradewind', import.meta.url));

/**
 * Plays seeds as `tradewind simulate` does. It starts a process of its own, so a test runner's modules, mocks and
 * timers play no part.
 * @param file of the system; a path is taken from the current folder.
 * @throws Error whose message is the story of the first breach, or the line that says why no seed could be played
 */
export function simulate(file: string | URL, options: SimulateInTestOptions = {}): Promise<SimulatedInTest> {
  const system = String(file).startsWith('file:') ? fileURLToPath(String(file)) : String(file);
  const flags = (['seeds', 'from', 'seed', 'log', 'against', 'order'] as const).flatMap((name) =>
    options[name] === undefined ? [] : [`--${name}=${String(options[name])}`],
  );
  const args = [
    'simulate',
    '--json',
    ...flags,
    ...(options.restores ? ['--restores'] : []),
    ...(options.rollback === false ? ['--no-rollback'] : []),
    '--',
    path.relative('.', system) || '.',
  ];
  // A test runner's flags, such as those for coverage or its own loaders, are not passed to the child process.
  const env = { ...process.env, NODE_OPTIONS: undefined, NODE_TEST_CONTEXT: undefined };
  return new Promise((resolve, reject) => {
    execFile(COMMAND, args, { env, maxBuffer: Infinity }, (error, stdout, stderr) => {
      if (error && error.code !== 1) return reject(new Error(stderr.trim().split('\n').at(-1) || error.message));
      const { seeds, seen, story } = JSON.parse(stdout || '{}') as SimulatedInTest & { story?: string };
      if (error) reject(new Error(story ?? stderr.trim()));
      else resolve({ seeds, seen });
    });
  });
}
