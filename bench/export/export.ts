import { spawn, spawnSync } from 'node:child_process';
import { loadavg } from 'node:os';
import { withBed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { startDatabaseServer } from '../../test/bed/postgres.ts';
import type { Project } from '../../test/bed/project.ts';
import type { ServingProcess } from '../../test/bed/serving-process.ts';
import type { Benchmark, BenchmarkOptions } from '../benchmark.ts';
import { row } from '../result.ts';
import { valuesOf } from '../statistics.ts';

const TABLE = 'tradewind_office__tables.orders';
const SAMPLE_EVERY_MS = 20;

interface Site {
  url: string;
  project: Project;
  server: ServingProcess;
}

type OpenFile = () => Promise<AsyncIterable<Uint8Array> | null>;
type Turn = Record<'seconds' | 'megabytes' | 'copySeconds', number>;

/** Compares the CSV export of a query with that of ten times the rows, and both with PostgreSQL's `COPY`. */
export const exporting: Benchmark = async (options) => {
  if (spawnSync('psql', ['--version']).status !== 0) return void options.say('Skipped: it needs psql.');
  return withBed('export', async (bed) => {
    const project = await installProject(bed, { system: new URL('system.ts', import.meta.url) });
    const url = (await startDatabaseServer(bed)).url('postgres');
    // The first start creates the table.
    const server = await (await launch(project, 'serve', { databaseUrl: url, processes: 0 })).add();
    await server.stop();
    return measure({ url, project, server }, options);
  });
};

async function measure(site: Site, { short, say }: BenchmarkOptions): ReturnType<Benchmark> {
  const [runs, count] = short ? [1, 2_000] : [5, 100_000];
  const fill = `
    insert into ${TABLE} select n, 'Customer ' || md5(n::text), '+49 30 ' || n, 'status ' || n % 5, n % 9000 / 7.0 - 100, to_timestamp(1.7e9 + n)
    from generate_series(1, ${10 * count}) n`;
  await site.project.run('psql', '-X', site.url, '-c', fill, '-c', 'vacuum analyze');
  const [small, large] = [new Array<Turn>(), new Array<Turn>()];
  for (let run = 0; run < runs; run += 1) {
    await site.server.start();
    await takeTurn(site, count);
    small.push(await takeTurn(site, count, 10));
    large.push(await takeTurn(site, 10 * count));
    await site.server.stop();
    say(JSON.stringify([small.at(-1), large.at(-1)]));
  }
  const growthOf = (field: keyof Turn) => large.map((turn, at) => turn[field] / (small[at]?.[field] ?? NaN));
  const growth = { unit: '×', better: 'lower' } as const;
  return {
    title: 'Exporting a query',
    method:
      'The installed package runs as one `serve` process. A client fetches a query of six columns with `?format=csv`, and checks that each row comes once. ' +
      'The list is sorted by a column with five values and no index. The other side is `COPY … TO STDOUT` of the same statement through `psql`, with the same check. ' +
      'Each run starts a new process, and warms it with the smaller export. It then takes the mean of ten smaller exports, and one larger, since V8 enlarges its heap under any lasting work. ' +
      'Memory is the highest resident size of that process.',
    runs,
    rows: [
      ...toRows(count, small),
      ...toRows(10 * count, large),
      row({
        ...growth,
        what: 'time for ten times the rows',
        ours: growthOf('seconds'),
        peer: { name: 'COPY', values: growthOf('copySeconds') },
        goal: { atMost: 12 },
      }),
      row({ ...growth, what: 'memory for ten times the rows', ours: growthOf('megabytes'), goal: { atMost: 1.25 } }),
    ],
    limits:
      "Node parses each row, checks it against the query's schema and writes it again, none of which `COPY` does. " +
      `The load average of the machine, which includes any other work, was ${loadavg()[0]?.toFixed(1)} at the end.`,
  };
}

function toRows(count: number, turns: Turn[]) {
  const [rows, peer] = [`${count.toLocaleString('en')} rows`, { name: 'COPY', values: valuesOf(turns, 'copySeconds') }];
  return [
    row({ what: `time for ${rows}`, unit: 's', better: 'lower', ours: valuesOf(turns, 'seconds'), peer }),
    row({ what: `memory for ${rows}`, unit: 'MB', better: 'lower', ours: valuesOf(turns, 'megabytes') }),
  ];
}

async function takeTurn({ url, project, server }: Site, count: number, times = 1): Promise<Turn> {
  const headers = { authorization: `Bearer ${await project.judge('token', '--role', 'operator')}` };
  const meanOf = async (open: OpenFile) => {
    let sum = 0;
    for (let time = 0; time < times; time += 1) sum += await timeFile(count, open);
    return sum / times;
  };
  let peak = server.residentBytes;
  const sampling = setInterval(() => (peak = Math.max(peak, server.residentBytes)), SAMPLE_EVERY_MS);
  const download = async () => (await fetch(`${server.origin}/orders?format=csv&count=${count}`, { headers })).body;
  const seconds = await meanOf(download).finally(() => clearInterval(sampling));
  const copy = `copy (select * from ${TABLE} where id <= ${count} order by status) to stdout (format csv, header)`;
  const copySeconds = await meanOf(async () => spawn('psql', ['-X', url, '-c', copy]).stdout);
  return { seconds, copySeconds, megabytes: peak / 2 ** 20 };
}

/** Returns the seconds until a file has arrived. @throws Error unless it has each id once */
async function timeFile(count: number, open: OpenFile): Promise<number> {
  const [begun, chunks] = [performance.now(), new Array<Uint8Array>()];
  for await (const chunk of (await open()) ?? []) chunks.push(chunk);
  const seconds = (performance.now() - begun) / 1_000;
  const ids = Buffer.concat(chunks).toString().match(/^\d+/gm) ?? [];
  const { size } = new Set(ids);
  if (ids.length !== count || size !== count) throw new Error(`${ids.length} rows have ${size} of ${count} ids`);
  return seconds;
}
