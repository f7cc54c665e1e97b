import { isInHistory } from '../../compat/checkout.ts';
import { releases } from '../../compat/releases.ts';
import { withBed, type Bed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import type { Project } from '../../test/bed/project.ts';
import { versionOf } from '../../test/bed/versions.ts';
import type { Benchmark } from '../benchmark.ts';
import type { Phase } from '../embedded/measure-program.ts';
import type { MeasuredProgram } from '../embedded/measured-program.ts';
import { side } from '../embedded/peers.ts';
import { describeLimits, OURS, rows, type Shown } from '../embedded/rows.ts';
import { measureInTurns, type PhaseResults, type Side } from '../embedded/turns.ts';
import { row, type BenchmarkRow } from '../result.ts';
import { BookingLoad } from './booking-load.ts';
import { measureRoundTrip } from './far-database.ts';

/** This phase is not shown. It warms the compilers up, and tells how many rooms the next one will need. */
const WARM_UP: Phase = { window: 64, warmUpMs: 2_500, measureMs: 1_000 };
const NEAR: Phase[] = [
  WARM_UP,
  { window: 64, warmUpMs: 1_500, measureMs: 4_000, counted: true, isWhole: true },
  { window: 500, warmUpMs: 500, measureMs: 4_000, isWhole: true },
  { window: 1, warmUpMs: 500, measureMs: 2_000, counted: true },
  { window: 1, perSecond: 10, warmUpMs: 1_000, measureMs: 5_000 },
  { window: 64, hot: 'suite', warmUpMs: 1_500, measureMs: 2_000, isWhole: true },
  { window: 64, hot: 'dormitory', warmUpMs: 1_000, measureMs: 2_000, isWhole: true },
];
/** The capacity is measured again, now that all code is compiled. The peers refuse nobody, and are left out. */
const OVERLOAD: Phase[] = [
  { window: 64, warmUpMs: 500, measureMs: 2_000 },
  { window: 64, isOverload: true, warmUpMs: 3_000, measureMs: 5_000 },
];
const FAR: Phase[] = [WARM_UP, { window: 1, warmUpMs: 500, measureMs: 2_000 }];
const RATE = { DBOS: { ratio: 2.2 }, Restate: { ratio: 1.5 } };
const both = (ratio: number) => ({ DBOS: { ratio }, Restate: { ratio } });

const HEADLINES = [
  { what: '1 in flight: placed → settled, p50', label: 'One booking alone, until its outcome', readme: true },
  {
    what: '1 in flight, database 1 ms away: placed → settled, p50',
    label: 'The same, with the database 1 ms away',
  },
  { what: '10 a second: CPU per booking', label: 'CPU per booking, at 10 a second', readme: true },
  { what: '64 in flight: bookings settled', label: 'Bookings settled, 64 in flight', readme: true },
  { what: '500 in flight: bookings settled', label: 'Bookings settled, 500 in flight' },
  { what: '64 in flight, one room: bookings settled', label: 'Bookings settled, when all want one room', readme: true },
  {
    what: '64 in flight, one dormitory: bookings settled',
    label: 'The same, when that room takes them all',
  },
  { what: '64 in flight: disk kept per booking', label: 'Bytes kept for good, per booking', readme: true },
  { what: '64 in flight: memory, all processes (PSS)', label: 'Memory with the servers, 64 in flight' },
];

/**
 * Measures the tutorial's hotel, installed from the package, beside the same saga on other workflow engines. The short
 * form is one turn of the same phases.
 */
export const hotel: Benchmark = async ({ short, say }) => {
  const runs = short ? 1 : 5;
  const roundTrips: number[] = [];
  const [[, busy, crowded, alone, steady, suite, dormitory, warm, overloaded], [, far]] = await withBed(
    'hotel',
    async (bed) => {
      const { folder: PROJECT } = withDormitory(await installProject(bed, { example: 'hotel' }));
      const released = await releasedSide(bed);
      const sidesOf = (phases: Phase[]) => ({
        [OURS]: side('hotel/tradewind.ts'),
        DBOS: { ...side('hotel/dbos.ts'), phases },
        Restate: { ...side('hotel/restate.ts'), phases },
      });
      const inTurns = (
        DATABASE: string,
        phases: Phase[],
        openLoad: (subject: MeasuredProgram) => Promise<BookingLoad>,
      ) =>
        measureInTurns({
          runs,
          sides: {
            ...sidesOf(phases.filter((each) => !OVERLOAD.includes(each))),
            ...(DATABASE === 'near' && released),
          },
          say,
          phases,
          openLoad,
          env: { PROJECT, DATABASE },
        });
      const near = await inTurns('near', [...NEAR, ...OVERLOAD], async (subject) => guestsOf(subject));
      say('  With the database 1 ms away:');
      const behindProxy = await inTurns('far', FAR, async (subject) => {
        roundTrips.push(await measureRoundTrip(subject.site?.databaseUrl ?? ''));
        return guestsOf(subject);
      });
      return [near, behindProxy];
    },
  );
  const show = (results: PhaseResults | undefined, load: string, shown: Shown) => rows(results, load, shown, 'booking');
  return {
    title: 'The hotel from the package',
    method,
    runs,
    limits: `At 64 in flight: ${describeLimits(busy)} ${limits}`,
    headlines: HEADLINES.map((each) => ({ ...each, peers: ['DBOS', 'Restate'] })),
    rows: [
      ...show(alone, '1 in flight', {
        p50: both(1.1),
        cpu: {},
        statements: { DBOS: { atMost: 12 } },
        commits: {},
        rows: {},
      }),
      ...show(far, '1 in flight, database 1 ms away', { p50: { DBOS: { ratio: 1.5 } } }),
      row({ what: 'a round trip through the proxy (`select 1`)', unit: 'ms', better: 'lower', ours: roundTrips }),
      ...show(steady, '10 a second', { cpu: both(1), p50: {} }),
      ...show(busy, '64 in flight', {
        rate: RATE,
        p99: {},
        cpu: {},
        memory: {},
        statements: { DBOS: { atMost: 2.5 } },
        rows: { DBOS: { atMost: 22 } },
        wal: { DBOS: { atMost: 10 } },
        kept: {},
        grown: {},
      }),
      ...show(crowded, '500 in flight', { rate: RATE, cpu: {} }),
      rateKept('500 in flight: share of the rate at 64', crowded, [busy], 0.95),
      rateKept('twice the capacity: share of the best rate', overloaded, [busy, crowded, warm], 0.9),
      rateKept('twice the capacity: share of the rate at 64 just before', overloaded, [warm]),
      row({
        what: 'twice the capacity: placed → settled, p50',
        unit: 'ms',
        better: 'lower',
        ours: overloaded?.get(OURS)?.map(({ latency }) => latency.p50) ?? [],
      }),
      ...show(suite, '64 in flight, one room', { rate: both(1.2), p99: {}, cpu: {} }),
      ...show(dormitory, '64 in flight, one dormitory', { rate: both(1.2), p99: {}, cpu: {} }),
    ],
  };
};

const guestsOf = ({ site, token }: MeasuredProgram) => new BookingLoad(site?.origins ?? [], token);

/** Returns the hotel of the newest release, if this copy has its commit. It tells a slower product from a slower machine. */
async function releasedSide(bed: Bed): Promise<Record<string, Side>> {
  const release = releases.at(-1);
  if (!release || !isInHistory(release)) return {};
  const project = await installProject(bed, { example: 'hotel', name: 'released', version: await versionOf(release) });
  const env = { PROJECT: withDormitory(project).folder };
  return { [release.version]: { ...side('hotel/tradewind.ts'), phases: NEAR, env } };
}

/** Gives the hotel one room that takes any number of guests. */
function withDormitory(project: Project): Project {
  const edit = (file: string, from: string, to: string) => project.write(file, project.read(file).replace(from, to));
  edit('rooms.ts', '!taken', "(!taken || hold.roomId === 'dormitory')");
  edit('system.ts', '(holds) => holds + 1', "(holds, { roomId }) => holds + Number(roomId !== 'dormitory')");
  return project;
}

/** Divides our rate in a phase by the best of other phases, turn by turn. */
function rateKept(
  what: string,
  phase: PhaseResults | undefined,
  others: (typeof phase)[],
  atLeast?: number,
): BenchmarkRow {
  const rates = (results: PhaseResults | undefined) => results?.get(OURS)?.map(({ perSecond }) => perSecond) ?? [];
  const ours = rates(phase).map((rate, turn) => rate / Math.max(...others.map((each) => rates(each)[turn] ?? NaN)));
  return row({ what, unit: '×', better: 'higher', ours, ...(atLeast && { goal: { atLeast } }) });
}

const method = [
  'examples/hotel is installed from the tarball, and runs as two processes of `tradewind serve` with their defaults. Each guest books a free room over HTTP, and gets ' +
    'the outcome in the answer (`Prefer: wait`). The guests go to the two processes in turn, and times are theirs. One card in 25 is declined. ' +
    'All sides take turns on an empty PostgreSQL with the same settings, flush before they go on, and have their books checked afterwards.',
  'The peers run the same saga behind Express, as three steps on two tables: hold the room, charge, confirm. They check no token, and keep no events and no read model. ' +
    'Each peer has two processes too. Those of DBOS have an executor id each. Those of Restate share one Restate server. Restate advises a balancer ' +
    'in front of them; here each deploys the workflow under its own name, so Restate does not pay for that hop.',
  'PostgreSQL is reached by a Unix socket. For “1 ms away”, a proxy on loopback holds the data in both directions, and one row shows the round trip that it gave. ' +
    'Restate’s server and its log stay near. With “one room”, all guests ask for the same room, and exactly one must get it. ' +
    'Our room stores an event for each refusal, while the peers only read its row. The “dormitory” takes every guest, so each booking changes it on all sides. ' +
    'At “twice the capacity”, guests come for 8 s at twice the best rate of that turn, and one who is refused leaves. The last 5 s count.',
  'CPU and memory are those of a side’s two processes and its servers, without the proxy and the guests. Statements are counted by pg_stat_statements, background work included. ' +
    '`begin`, `commit` and our preface `select set_config` are left out. “Kept” is the growth of the tables and indexes whose rows stay, so it leaves out queues, timers and receipts. ' +
    'Statements, commits, rows, WAL and disk are PostgreSQL’s, so they leave out Restate’s own log and state.',
].join('\n\n');

const limits =
  'A booking alone waits for two commits in a row. They write 8 events, 2 receipts, a claim, a timer and the stored answer, and its view adds about 10 rows. No function takes much of Node’s time. At 10 a second nothing is batched: each booking also pays for two commits of the view, for the hints and fetches between the processes, and for the polls of two processes that never rest. Polling six times less often saves no measurable CPU in Node. The peers keep neither events nor a view. Under load, the appends of a store take turns, so a slow flush holds all of them up. Unlike in 0.5.0, PostgreSQL looks for conflicts before a shared commit, and for a tombstone in each append. At twice the capacity, the same two cores also make the guests’ new connections and the refusals. Node accepts one connection in each turn of its loop, so guests also wait in the kernel, where the line of starts cannot refuse them. The images give V8 less room for young objects than the command does, and so take more CPU under load.';
