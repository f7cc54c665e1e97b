import { deepStrictEqual } from 'node:assert';
import * as fc from 'fast-check';
import type pg from 'pg';
import { TablesBed } from '../../../packages/core/tables/conformance/tables-bed.ts';
import { FIRST_MIGRATION, story, type Batch, type Story } from './draw.ts';

const LOOK: Batch = [
  { tenant: 'south', statements: ['table a order by id', 'table b order by id', 'select report()'] },
];

/** South gets the same rows and errors whether north works or not. */
export const tenantsAreApart = fc.property(story, async (drawn) => {
  const [together, alone] = await Promise.all([play(drawn, ['north', 'south']), play(drawn, ['south'])]);
  deepStrictEqual(together, alone);
});

/** Returns all that south has seen. After a release that fails, the one before it serves on. */
function play({ role, rounds }: Story, tenants: string[]): Promise<string[]> {
  return TablesBed.with(role, async (bed) => {
    const seen: string[] = [];
    const all: [string, string][] = [['0', FIRST_MIGRATION]];
    await bed.start({ migrations: Object.fromEntries(all) });
    for (const { release, batches } of rounds) {
      const applied = (await bed.sql('select name from projections.migrations')).map(({ name }) => name);
      const known = all.length;
      for (const sql of release) all.push([String(all.length), sql.replaceAll('@', `made_${all.length}`)]);
      const migrations = Object.fromEntries(all.filter(([name], at) => at >= known || applied.includes(name)));
      await bed.start({ migrations }).catch((error) => deepStrictEqual(error.code, 'tables-refused'));
      for (const batch of batches.flatMap((each) => [each.filter(({ tenant }) => tenants.includes(tenant)), LOOK]))
        seen.push(...(await commit(bed, batch)).filter((line) => line.startsWith('south')));
    }
    return seen;
  });
}

/** Commits calls together, and one by one if that fails, as a projection does. */
async function commit(bed: TablesBed, batch: Batch): Promise<string[]> {
  const seen: string[] = [];
  const call = async (db: pg.Pool, { tenant, statements }: Batch[number]) => {
    for (const text of statements) {
      const answer = await db.query(text).then(({ rows, rowCount }) => JSON.stringify([rowCount, rows]), String);
      seen.push(`${tenant}: ${text}: ${answer}`);
    }
  };
  try {
    await bed.store.transact('write', async (transaction) => {
      for (const each of batch) await transaction.runFor(each.tenant, (db) => call(db, each));
    });
  } catch (error) {
    if (batch.length === 1) return [...seen, `${batch[0]!.tenant}: ${error}`];
    seen.length = 0;
    for (const each of batch) seen.push(...(await commit(bed, [each])));
  }
  return seen;
}
