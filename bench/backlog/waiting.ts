import { setTimeout as sleep } from 'node:timers/promises';
import { Bed, withBed } from '../../test/bed/bed.ts';
import { createOwnedDatabase, startDatabaseServer } from '../../test/bed/postgres.ts';
import { sql } from '../../test/harness/database.ts';
import type { Benchmark } from '../benchmark.ts';
import { row } from '../result.ts';
import { valuesOf } from '../statistics.ts';
import { openOffice, type Situation } from './office.ts';

const SITUATIONS: Situation[] = ['pause', 'limit', 'dead provider'];
const FEW = 100;
const TURNS = 5;

const STATEMENTS = `
  select coalesce(sum(calls), 0)::float8 as calls from pg_stat_statements
  where query !~* '^(select where concat|set transaction_isolation|begin|commit)|pg_stat_statements'`;

type Site = Awaited<ReturnType<typeof openSite>>;

/** Compares what a long backlog costs while it waits with what a short one costs. */
export const waiting: Benchmark = ({ short, say }) =>
  withBed('waiting', async (bed) => {
    const [many, turnMs] = short ? [2_000, 4_000] : [100_000, 120_000];
    const pairs: Record<'few' | 'many', Site>[] = [];
    for (const situation of SITUATIONS) {
      say(`  ${situation}: adding ${many} commands`);
      const site = await openSite(bed, situation);
      await site.office.fill(many);
      pairs.push({ many: site, few: await openSite(bed, situation) });
    }
    for (const { few } of pairs) await few.office.fill(FEW);
    await sleep(turnMs / 4);
    for (let turn = 1; turn <= TURNS; turn += 1) {
      const sites = pairs.flatMap((pair) => [pair.few, pair.many]);
      await Promise.all(sites.map((site) => site.watch(turnMs)));
      say(`  turn ${turn} of ${TURNS}: ${JSON.stringify(sites.map(({ turns }) => turns.at(-1)))}`);
    }
    const rows = pairs.flatMap(compare);
    for (const pair of pairs.filter(({ few }) => few.situation !== 'pause')) rows.push(await timeOtherKeys(pair.many));
    return {
      title: `${many.toLocaleString('en')} commands that wait`,
      method:
        'Two processes of `serve` from the installed package have a reaction whose commands wait: for a pause, for a limit of one call of ten seconds at a time for their key, or for a provider that always fails. ' +
        `Each case runs beside one with ${FEW} commands, for ${TURNS} turns of ${turnMs / 1_000} s. Statements are counted by pg_stat_statements, and memory is the resident size of both processes after each turn. ` +
        'Then commands for other keys are timed, from the request until their call.',
      runs: TURNS,
      rows,
      limits:
        'The statements are those of idle processes, and of the few calls that the limit and the probes allow. The processes keep some of the memory with which they have added the commands.',
    };
  });

async function openSite(shared: Bed, situation: Situation) {
  const bed = new Bed('office');
  shared.defer(() => bed.close());
  const settings = { shared_preload_libraries: 'pg_stat_statements' };
  const postgres = await startDatabaseServer(bed, { settings });
  const ownUrl = postgres.url('postgres');
  await sql(ownUrl, 'create extension pg_stat_statements');
  const databaseUrl = await createOwnedDatabase(postgres);
  const office = await openOffice(bed, { databaseUrl, situation, processes: 2, installations: shared.folder });
  const countStatements = async () => (await sql<{ calls: number }>(ownUrl, STATEMENTS))[0]?.calls ?? NaN;
  const turns: Record<'statements' | 'megabytes', number>[] = [];
  const watch = async (ms: number) => {
    const before = await countStatements();
    await sleep(ms);
    const bytes = office.system.processes.reduce((sum, { residentBytes }) => sum + residentBytes, 0);
    turns.push({
      statements: (1_000 * ((await countStatements()) - before)) / ms,
      megabytes: Math.round(bytes / 2 ** 20),
    });
  };
  return { situation, office, turns, watch };
}

function compare({ few, many }: Record<'few' | 'many', Site>) {
  const of = (figure: 'statements' | 'megabytes', what: string, unit: string) =>
    row({
      what: `${many.situation}: ${what}`,
      unit,
      better: 'lower',
      ours: valuesOf(many.turns, figure),
      peer: { name: `${FEW} commands`, values: valuesOf(few.turns, figure) },
      goal: { ratio: 0.67 },
    });
  return [of('statements', 'statements', '1/s'), of('megabytes', 'memory', 'MB')];
}

async function timeOtherKeys({ situation, office }: Site) {
  const ours = [];
  for (let turn = 0; turn < TURNS; turn += 1) {
    const sentAt = Date.now();
    await office.add(`other-${turn}`, 1);
    ours.push((await office.calledAt(`other-${turn}`)) - sentAt);
  }
  return row({ what: `${situation}: another key's call`, unit: 'ms', better: 'lower', ours, goal: { atMost: 1_000 } });
}
