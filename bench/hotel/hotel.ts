import { releases } from '../../compat/releases.ts';
import { withBed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import type { Benchmark } from '../benchmark.ts';
import type { Phase } from '../embedded/measure-program.ts';
import type { MeasuredProgram } from '../embedded/measured-program.ts';
import { side } from '../embedded/peers.ts';
import { describeLimits, OURS, rows, type Shown } from '../embedded/rows.ts';
import { measureInTurns, type PhaseResults } from '../embedded/turns.ts';
import { row } from '../result.ts';
import { BookingLoad } from './booking-load.ts';
import { installReleased } from './released.ts';

/** This phase is not shown. It warms the compilers up, and tells how many rooms the next one will need. */
const WARM_UP: Phase = { window: 64, warmUpMs: 0, measureMs: 5_000 };
const measureMs = 10_000;
const PHASES: Phase[] = [
  WARM_UP,
  { window: 64, warmUpMs: 15_000, measureMs, counted: true, isWhole: true },
  { window: 1, warmUpMs: 500, measureMs, counted: true },
  { window: 1, perSecond: 10, warmUpMs: 1_000, measureMs, counted: true },
  { window: 64, hot: 'suite', warmUpMs: 2_000, measureMs, isWhole: true },
];
/** The peers refuse nobody, and are left out. */
const OVERLOAD: Phase = { window: 64, isOverload: true, warmUpMs: 10_000, measureMs };
const RATE = { DBOS: { ratio: 3 }, Restate: { ratio: 2.5 } };
const RELEASED = releases.at(-1)?.version ?? '';
const NO_WORSE = { [RELEASED]: { ratio: 1 } };
const BYTES = {
  memory: { [RELEASED]: { ratio: 1.25 } },
  wal: { DBOS: { atMost: 9 } },
  kept: { DBOS: { atMost: 5.2 } },
};

const HEADLINES = [
  { what: '1 in flight: placed → settled, p50', label: 'One booking alone, until its outcome', readme: true },
  { what: '10 a second: CPU per booking', label: 'CPU per booking, at 10 a second', readme: true },
  { what: '64 in flight: bookings settled', label: 'Bookings settled, 64 in flight', readme: true },
  { what: '64 in flight, one room: bookings settled', label: 'Bookings settled, when all want one room', readme: true },
  { what: '64 in flight: disk kept per booking', label: 'Bytes kept for good, per booking', readme: true },
  { what: '64 in flight: memory, all processes (PSS)', label: 'Memory with the servers, 64 in flight' },
];

/**
 * Measures the tutorial's hotel, installed from the package, beside the same saga on other workflow engines. The short
 * form is one turn of the same phases.
 */
export const hotel: Benchmark = async ({ short, say }) => {
  const runs = short ? 1 : 5;
  const [, busy, alone, steady, suite, overloaded] = await withBed('hotel', async (bed) => {
    const { folder: PROJECT } = await installProject(bed, { example: 'hotel' });
    const released = await installReleased(bed);
    const peer = (file: string) => ({ ...side(file), phases: PHASES });
    const sides = {
      [OURS]: side('hotel/tradewind.ts'),
      DBOS: peer('hotel/dbos.ts'),
      Restate: peer('hotel/restate.ts'),
      ...(released && {
        [released.name]: { ...peer('hotel/tradewind.ts'), env: { PROJECT: released.project.folder } },
      }),
    };
    return measureInTurns({ runs, sides, say, phases: [...PHASES, OVERLOAD], openLoad, env: { PROJECT } });
  });
  const turnsOf = (results: PhaseResults | undefined) => results?.get(OURS) ?? [];
  const show = (results: PhaseResults | undefined, load: string, shown: Shown) => rows(results, load, shown, 'booking');
  return {
    title: 'The hotel from the package',
    method,
    runs,
    limits: `At 64 in flight: ${describeLimits(busy)} ${limits}`,
    headlines: HEADLINES.map((each) => ({ ...each, peers: ['DBOS', 'Restate'] })),
    rows: [
      ...show(alone, '1 in flight', { p50: NO_WORSE, statements: {} }),
      ...show(steady, '10 a second', { cpu: { DBOS: { ratio: 0.9 } }, statements: { DBOS: { atMost: 12 } } }),
      ...show(busy, '64 in flight', { rate: RATE, p99: {}, cpu: {}, ...BYTES }),
      ...show(suite, '64 in flight, one room', { rate: NO_WORSE }),
      row({
        what: 'twice the capacity: share of the best rate',
        unit: '×',
        better: 'higher',
        ours: turnsOf(overloaded).map(({ perSecond }, turn) => perSecond / (turnsOf(busy)[turn]?.perSecond ?? NaN)),
        goal: { atLeast: 0.9 },
      }),
      row({
        what: 'twice the capacity: placed → settled, p50',
        unit: 'ms',
        better: 'lower',
        ours: turnsOf(overloaded).map(({ latency }) => latency.p50),
        goal: { atMost: 500 },
      }),
    ],
  };
};

const openLoad = async ({ site, token }: MeasuredProgram) => new BookingLoad(site?.origins ?? [], token);

const method = [
  'examples/hotel is installed from the tarball, and runs as two processes of `tradewind serve` with their defaults. Each guest books a free room over HTTP, and gets ' +
    'the outcome in the answer (`Prefer: wait`). The guests go to the two processes in turn, and times are theirs. One card in 25 is declined. ' +
    'All sides take turns on an empty PostgreSQL with the same settings, flush before they go on, and have their books checked afterwards.',
  'The peers run the same saga behind Express, as three steps on two tables: hold the room, charge, confirm. They check no token, and keep no events and no read model. ' +
    'Each peer has two processes too. Those of DBOS have an executor id each. Those of Restate share one Restate server. Restate advises a balancer ' +
    'in front of them; here each deploys the workflow under its own name, so Restate does not pay for that hop.',
  'PostgreSQL is reached by a Unix socket. Each side is warmed for 20 s, and each load is measured for 10 s. With “one room”, all guests ask for the same room, and exactly one must get it. ' +
    'Our room stores an event for each refusal, while the peers only read its row. ' +
    'At “twice the capacity”, guests come for 20 s at twice the best rate of that turn, and one who is refused leaves. The last 10 s count.',
  'CPU and memory are those of a side’s two processes and its servers, without the guests. Statements are counted by pg_stat_statements, background work included. ' +
    '`begin`, `commit` and the preface that our transactions have in the same round trip are left out. “Kept” is the growth of the tables and indexes whose rows stay, so it counts receipts, and leaves out queues, timers and stored answers. ' +
    'Statements, WAL and disk are PostgreSQL’s, so they leave out Restate’s own log and state.',
].join('\n\n');

const limits =
  'A booking alone waits for two commits in a row. They write 8 events, 2 receipts, a claim, a timer and the stored answer, and its view adds about 10 rows. No function takes much of Node’s time, or of PostgreSQL’s. At 10 a second nothing is batched: each booking also pays for a commit of the view, and for a hint and a fetch between the processes. The peers keep neither events nor a view. Only the rows of events are short: receipts, the view and the indexes take the rest of the bytes. At twice the capacity, the same two cores also make the guests’ new connections and the refusals. The images give V8 less room for young objects than the command does, and so take more CPU under load.';
