import path from 'node:path';
import { installRelease, isInHistory } from '../compat/checkout.ts';
import { releases } from '../compat/releases.ts';
import type { Benchmark } from './benchmark.ts';
import { readActivity } from './embedded/database-activity.ts';
import { rows } from './embedded/rows.ts';
import { measureInTurns, type Side } from './embedded/turns.ts';
import { row } from './result.ts';

const ROOT = path.join(import.meta.dirname, '..');
const PROGRAM = 'bench/embedded/tradewind.ts';
/** Of the rows of the order saga. */
const SHOWN = new Set(['orders settled', 'CPU per order', 'memory, all processes (PSS)']);
const FULL = { runs: 5, products: 1_000, customers: 500, window: 80, warmUpMs: 4_000, measureMs: 10_000 };
const SHORT = { runs: 1, products: 50, customers: 30, window: 80, warmUpMs: 500, measureMs: 1_000 };

/** What an order costs, beside each release. */
export const released: Benchmark = async ({ short, say }) => {
  const options = short ? SHORT : FULL;
  const missing = releases.find((release) => !isInHistory(release));
  if (missing) {
    say(`  left out: this copy does not have commit ${missing.commit}`);
    return undefined;
  }
  const ours = new Recorder();
  const theirs = new Map<string, Recorder>();
  const sides: Record<string, Side> = { Tradewind: ours.side(path.join(ROOT, PROGRAM)) };
  for (const release of releases) {
    const recorder = new Recorder();
    theirs.set(release.version, recorder);
    sides[release.version] = recorder.side(path.join(await installRelease(release), PROGRAM));
  }
  const peers = await measureInTurns({ ...options, sides, say });
  const mine = peers.get('Tradewind') ?? [];
  peers.delete('Tradewind');
  return {
    title: 'An order, beside the releases',
    method:
      `The embedded platform under the load of the order saga, and the commits ${releases.map(({ commit }) => commit).join(' and ')}, each in a checkout of its own. They take turns, ` +
      'each from an empty database. WAL and rows are PostgreSQL’s own counts for all databases.',
    runs: options.runs,
    rows: [
      ...rows({ ours: mine, peers }, {}).filter(({ what }) => SHOWN.has(what)),
      ...Object.entries(COUNTS).flatMap(([count, [what, unit]]) =>
        [...theirs].map(([name, recorder]) =>
          row({
            what: `${what} per order`,
            unit,
            better: 'lower',
            ours: ours.perOrder(count),
            peer: { name, values: recorder.perOrder(count) },
          }),
        ),
      ),
    ],
    limits: 'CPU: Node and PostgreSQL share the processors, so the rate follows what an order costs them.',
  };
};

/** Names in the table, and units, by the names of `readActivity`. */
const COUNTS: Record<string, [string, string]> = {
  'wal KB': ['WAL', 'KB'],
  'rows inserted': ['rows inserted', 'rows'],
  'rows updated': ['rows updated', 'rows'],
  'rows deleted': ['rows deleted', 'rows'],
};

/** Notes what a program's database does for an order, run by run. */
class Recorder {
  #before = new Map<string, number>();
  readonly #runs: Map<string, number>[] = [];

  side(program: string): Side {
    return {
      program,
      begun: async ({ folder }) => {
        this.#before = await readActivity(folder);
      },
      ended: async ({ folder }, settled) => {
        const after = await readActivity(folder);
        this.#runs.push(
          new Map([...after].map(([name, value]) => [name, (value - (this.#before.get(name) ?? 0)) / settled])),
        );
      },
    };
  }

  perOrder(count: string): number[] {
    return this.#runs.map((each) => each.get(count) ?? NaN);
  }
}
