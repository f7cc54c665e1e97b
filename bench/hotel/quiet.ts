import { setTimeout as sleep } from 'node:timers/promises';
import { withBed, type Bed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import type { Project } from '../../test/bed/project.ts';
import { openQuietHotel } from '../../test/bed/quiet-hotel.ts';
import { poll } from '../../test/harness/wait-until.ts';
import type { Benchmark } from '../benchmark.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';
import { row, type Measured } from '../result.ts';
import { installReleased } from './released.ts';

const [FEW, MANY] = [2, 20];
const TURN_S = 10;
/** After a start, each poll runs once more. The slowest of them waits for half a minute. */
const WARM_UP_S = 30;
const [WARM_BOOKINGS, TIMERS, PARTITIONS] = [300, 20, 12];

type Hotel = Awaited<ReturnType<typeof openQuietHotel>>;
type Figures = Record<'statements' | 'cpu' | 'start' | 'lateness' | 'takeover', number[]>;

/** Measures what services without work cost, beside a hotel that gets one booking a second. */
export const hotelQuiet: Benchmark = ({ short, say }) =>
  withBed('installed', async (installed) => {
    const runs = short ? 1 : 3;
    const measure = async (name: string, services: number, install: (bed: Bed) => Promise<Project | undefined>) =>
      withBed('hotel', async (bed) => {
        const project = await install(bed);
        const figures = project && (await measureHotel(project, services, runs));
        if (figures)
          say(`  ${name}, ${services} services: ${figures.statements.map(Math.round).join(', ')} statements a second`);
        return figures;
      });
    const installations = installed.folder;
    const ours = (bed: Bed) => installProject(bed, { example: 'hotel', installations });
    let name = '';
    const released = async (bed: Bed) => {
      const found = await installReleased(bed, installations);
      name = found?.name ?? '';
      return found?.project;
    };
    const [few, oldFew] = [await measure('ours', FEW, ours), await measure('released', FEW, released)];
    const [many, oldMany] = [await measure('ours', MANY, ours), await measure('released', MANY, released)];
    if (!few || !many) return undefined;
    const rows = [...compare(FEW, few, name, oldFew), ...compare(MANY, many, name, oldMany), ...growth(few, many)];
    return { title: 'Services without work', method, runs, limits, rows };
  });

async function measureHotel(installed: Project, services: number, runs: number): Promise<Figures> {
  const project = installed.with({ RATE_PER_SECOND: '100000', RATE_BURST: '100000' });
  addAlarms(project);
  const hotel = await openQuietHotel(project, services);
  const { system, postgres, addRooms, book, bookSlowly } = hotel;
  const figures: Figures = { statements: [], cpu: [], start: [], lateness: [], takeover: [] };
  for (const id of await addRooms(WARM_BOOKINGS)) await book(id);
  const rooms = await addRooms(WARM_UP_S + runs * TURN_S);
  await bookSlowly(rooms.splice(0, WARM_UP_S));
  const cpuMs = () => {
    const { nodeCpuMs, otherCpuMs } = processTreeUsage([postgres.pid, ...system.processes.map(({ pid }) => pid)]);
    return nodeCpuMs + otherCpuMs;
  };
  while (rooms.length > 0) {
    const before = cpuMs();
    const statements = await bookSlowly(rooms.splice(0, TURN_S));
    figures.cpu.push((cpuMs() - before) / TURN_S);
    figures.statements.push(statements.reduce((sum, { calls }) => sum + calls, 0) / TURN_S);
  }
  for (let run = 0; run < runs; run += 1) {
    figures.lateness.push(await measureLateness(hotel, run));
    const { takeoverMs, startMs } = await replaceProcess(hotel);
    figures.takeover.push(takeoverMs);
    figures.start.push(startMs / 1_000);
  }
  if (!(await project.checkLedger()).holds) throw new Error('the ledger does not hold');
  return figures;
}

/** Gives the hotel's bookings a saga that only waits until a time. */
function addAlarms(project: Project): void {
  const alarm = `
    const alarm = saga(bookings, 'alarm', { input: z.object({ alarmId: z.string(), at: z.number() }), id: 'alarmId' })
      .waitUntil(({ at }) => at);
    export default service(bookings, [alarm, post('/alarms', alarm),`;
  project.write('bookings.ts', project.read('bookings.ts').replace('export default service(bookings, [', alarm));
}

/** Returns the mean time from a timer's due time until its saga's outcome, for timers of up to five seconds. */
async function measureLateness({ client }: Hotel, run: number): Promise<number> {
  const late = Array.from({ length: TIMERS }, async (_, n) => {
    await sleep(113 * n);
    const at = Date.now() + 500 + 200 * n;
    await client.send('/alarms', { alarmId: `a${run}-${n}`, at }, { headers: { prefer: 'wait=30' } });
    return Date.now() - at;
  });
  return (await Promise.all(late)).reduce((sum, ms) => sum + ms, 0) / TIMERS;
}

/** Kills a process, and waits until the view has new bookings. Some of them are in the dead process's partitions. */
async function replaceProcess({ system, client, addRooms, book, bookSlowly }: Hotel) {
  const [rooms, [victim]] = [await addRooms(PARTITIONS + 4), system.processes];
  await bookSlowly(rooms.splice(0, 4));
  const killedAt = performance.now();
  await victim?.stop('SIGKILL');
  await Promise.all(rooms.map(book));
  const isShown = async (id: string) =>
    (await client.send<{ status?: string }>(`/bookings/${id}`)).body.status === 'confirmed';
  for (const id of rooms) await poll('the view', async () => (await isShown(id)) || undefined, { everyMs: 10 });
  const restartedAt = performance.now();
  await victim?.start();
  return { takeoverMs: restartedAt - killedAt, startMs: performance.now() - restartedAt };
}

function compare(services: number, ours: Figures, name: string, old: Figures | undefined) {
  const of = (figure: keyof Figures, what: string, unit: string, goal?: Measured['goal']) =>
    row({
      what: `${services} services: ${what}`,
      unit,
      better: 'lower',
      unpaired: true,
      ours: ours[figure],
      ...(old && { peer: { name, values: old[figure] } }),
      goal,
    });
  return [
    of('statements', 'statements', '1/s', { atMost: services === FEW ? 20 : 30 }),
    of('cpu', 'CPU of Node and PostgreSQL', 'ms/s'),
    of('start', 'start of a further process', 's'),
    of('lateness', 'lateness of a timer', 'ms', { ratio: 1 }),
    of('takeover', 'takeover after a kill', 'ms', { ratio: 1 }),
  ];
}

function growth(few: Figures, many: Figures) {
  const of = (figure: keyof Figures, what: string, atMost: number) => {
    const ours = many[figure].map((value, run) => value / (few[figure][run] ?? NaN));
    return row({ what: `${what}, ${MANY} services ÷ ${FEW}`, unit: '×', better: 'lower', ours, goal: { atMost } });
  };
  return [of('cpu', 'CPU', 1.5), of('start', 'start', 2)];
}

const method =
  'The hotel from the package runs as two processes of `tradewind serve`, and gets one booking a second. Each further service has an aggregate, a saga, a worker and a view, and gets no request. ' +
  `Each side is started once for each size, is warmed with ${WARM_BOOKINGS} bookings and ${WARM_UP_S} quiet seconds, and has its turns of ${TURN_S} s in a row. ` +
  'Statements are counted by pg_stat_statements, without `begin`, `commit` and the preface of a transaction. ' +
  `A timer’s lateness is the mean of ${TIMERS} sagas that wait for up to five seconds, until their callers have the outcome. ` +
  `A takeover lasts from \`kill -9\` of one process until the view shows ${PARTITIONS} bookings that the other has taken since. The ledger is checked afterwards.`;

const limits =
  'A booking with its view and its hints takes about 13 statements when it shares none with another. Of the rest, 8 a second look for dead processes, 2 keep the sessions of the queues, ' +
  '2 look for work, 1 keeps the groups’ members, and about 2 compare the two busy stores with the log. Fewer of those would make takeovers slower. The look for work is one statement, but it still visits each service’s tables.';
