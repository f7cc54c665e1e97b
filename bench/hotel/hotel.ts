import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { packTradewind, UsersProject } from '../../e2e/harness/users-project.ts';
import type { Benchmark } from '../benchmark.ts';
import { side } from '../embedded/peers.ts';
import { describeLimits, OURS, rows, type Shown } from '../embedded/rows.ts';
import { sizes } from '../embedded/sizes.ts';
import { measureInTurns, type PhaseResults } from '../embedded/turns.ts';
import { Guests } from './guests.ts';

const PHASES = [
  { window: 64, warmUpMs: 5_000, measureMs: 6_000, counted: true, isWhole: true },
  { window: 500, warmUpMs: 2_000, measureMs: 5_000, isWhole: true },
  { window: 1, warmUpMs: 500, measureMs: 2_500, counted: true },
  { window: 1, perSecond: 10, warmUpMs: 2_000, measureMs: 8_000 },
];
const PEERS = { DBOS: side('hotel/dbos.ts'), Restate: side('hotel/restate.ts') };
const RATE = { DBOS: { ratio: 2.2 }, Restate: { ratio: 1.5 } };
const both = (ratio: number) => ({ DBOS: { ratio }, Restate: { ratio } });

/** Measures the tutorial's hotel, installed from the package, beside the same saga on other workflow engines. */
export const hotel: Benchmark = async ({ short, say }) => {
  const { runs, phases } = sizes(short, PHASES);
  const [busy, crowded, alone, steady] = await withProject((PROJECT) => {
    const sides = { [OURS]: { ...side('hotel/tradewind.ts'), env: { PROJECT } }, ...PEERS };
    return measureInTurns({ runs, phases, sides, say, openLoad: async (subject) => new Guests(subject) });
  });
  const show = (results: PhaseResults | undefined, load: string, shown: Shown) => rows(results, load, shown, 'booking');
  return {
    title: 'The hotel from the package',
    method,
    runs,
    limits: `At 64 in flight: ${describeLimits(busy)} ${limits}`,
    headlines: [
      { what: '1 in flight: placed → settled, p50', label: 'One booking alone, until its outcome', readme: true },
      { what: '10 a second: CPU per booking', label: 'CPU per booking, at 10 a second', readme: true },
      { what: '64 in flight: bookings settled', label: 'Bookings settled, 64 in flight', readme: true },
      { what: '500 in flight: bookings settled', label: 'Bookings settled, 500 in flight' },
    ],
    rows: [
      ...show(alone, '1 in flight', { p50: both(1.1), cpu: {}, commits: {}, rows: {} }),
      ...show(steady, '10 a second', { cpu: both(1), p50: {} }),
      ...show(busy, '64 in flight', {
        rate: RATE,
        p99: {},
        cpu: {},
        rows: { DBOS: { atMost: 22 } },
        wal: { DBOS: { atMost: 10 } },
      }),
      ...show(crowded, '500 in flight', { rate: RATE, cpu: {} }),
    ],
  };
};

/** Installs the working copy's package and the hotel into a project outside of the checkout. */
async function withProject<Result>(work: (folder: string) => Promise<Result>): Promise<Result> {
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-hotel-'));
  chmodSync(folder, 0o755);
  try {
    const project = new UsersProject(folder);
    await project.install(await packTradewind(folder));
    project.copyExample('hotel');
    return await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const method =
  'examples/hotel is installed from the tarball, and runs by `tradewind serve` with its defaults. Each guest books a free room over HTTP, and gets ' +
  'the outcome in the answer (`Prefer: wait`); times are the guest’s. One card in 25 is declined. The peers run the same saga behind Express, as three steps on ' +
  'two tables: hold the room, charge, confirm. They check no token, and keep no events and no read model. All sides take turns on an empty PostgreSQL ' +
  'with the same settings, flush before they go on, and have their books checked afterwards. CPU is that of all their processes. Commits, rows ' +
  'and WAL are PostgreSQL’s, so they leave out Restate’s own log.';

const limits =
  'A booking alone waits for six commits in a row, and no function takes much of Node’s time. It writes 8 events, 4 commands, 3 receipts, 3 timers and about 10 rows of its view. Under load, the appends of a store take turns, so a slow flush holds all of them up.';
