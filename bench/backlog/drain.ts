import { loadavg } from 'node:os';
import path from 'node:path';
import { withBed, type Bed } from '../../test/bed/bed.ts';
import { createOwnedDatabase, startDatabaseServer } from '../../test/bed/postgres.ts';
import { Project } from '../../test/bed/project.ts';
import type { Benchmark } from '../benchmark.ts';
import { rotate } from '../embedded/turns.ts';
import { row } from '../result.ts';
import { openOffice, readTime, waitForSql } from './office.ts';

/** The calls that one process of ours runs at once by default. */
const AT_ONCE = 20;
const MANY_AT_ONCE = 200;

/** Fills a backlog and drains it. @returns the milliseconds from the first call until no command is left */
type Side = (bed: Bed, databaseUrl: string, count: number) => Promise<number>;

const DBOS_DONE = `not exists (select from dbos.workflow_status where status in ('ENQUEUED', 'PENDING'))`;
const BOSS_DONE = `not exists (select from pgboss.job where name = 'jobs' and state < 'completed')`;

/** Compares how fast a backlog of calls that do nothing is worked off. */
export const draining: Benchmark = ({ short, say }) =>
  withBed('installed', async ({ folder }) => {
    const [runs, count] = short ? [1, 2_000] : [3, 20_000];
    const peers = {
      DBOS: peer('dbos', DBOS_DONE, AT_ONCE),
      [`DBOS, ${MANY_AT_ONCE} at once`]: peer('dbos', DBOS_DONE, MANY_AT_ONCE),
      'pg-boss': peer('pg-boss', BOSS_DONE, AT_ONCE),
    };
    const sides = Object.entries({ ours: ours(folder), ...peers });
    const rates = new Map(sides.map(([name]) => [name, new Array<number>()]));
    for (let run = 0; run < runs; run += 1)
      for (const [name, side] of rotate(sides, run)) {
        const ms = await withBed('drain', async (bed) =>
          side(bed, await createOwnedDatabase(await startDatabaseServer(bed)), count),
        );
        rates.get(name)?.push((1_000 * count) / ms);
        say(`  ${name}, turn ${run + 1} of ${runs}: ${Math.round((1_000 * count) / ms)} calls a second`);
      }
    const toRow = (name: string) =>
      row({
        what: `calls from a backlog of ${count.toLocaleString('en')}`,
        unit: '1/s',
        better: 'higher',
        ours: rates.get('ours') ?? [],
        peer: { name, values: rates.get(name) ?? [] },
        ...(name.startsWith('DBOS') && { goal: { ratio: 2 } }),
      });
    return {
      title: 'Draining a backlog',
      method:
        `Each side is one process on a new PostgreSQL, and runs ${AT_ONCE} calls at once, which do nothing. Ours is a paused reaction under \`serve\`, from the installed package. ` +
        'DBOS runs an empty workflow from a queue that it polls every 10 ms. pg-boss fetches and completes its jobs in batches, without a pause. The time runs from the first call until none is left.',
      runs,
      rows: Object.keys(peers).map(toRow),
      limits:
        'Each call of ours stores a receipt before it begins and an answer afterwards, so that it can be undone and its deaths counted. pg-boss stores neither. ' +
        `The load average of the machine, which includes any other work, was ${loadavg()[0]?.toFixed(1)} at the end.`,
    };
  });

function ours(installations: string): Side {
  return async (bed, databaseUrl, count) => {
    const office = await openOffice(bed, { databaseUrl, installations });
    await office.fill(count);
    await office.resume();
    await office.drained();
    const ms = Date.now() - (await office.calledAt());
    if (!(await office.project.checkLedger()).holds) throw new Error('the ledger does not hold');
    return ms;
  };
}

function peer(name: string, isDone: string, atOnce: number): Side {
  return async (bed, url, count) => {
    const project = new Project(bed, path.join(bed.folder, name), { env: { AT_ONCE: String(atOnce) } });
    const program = path.join(import.meta.dirname, `peers/${name}.ts`);
    await project.run(process.execPath, program, url, String(count));
    project.launch(process.execPath, program, url);
    await waitForSql(url, isDone);
    return Date.now() - readTime(project.path('busy.call'));
  };
}
