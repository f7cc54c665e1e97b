import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { KennelsBed } from './conformance/kennels-bed.ts';

jest.setTimeout(120_000);

const HISTORY = 12_000;
const EVENTS = 'tradewind_kennel.events';
let bed: KennelsBed;
let exports = 0;

beforeAll(async () => {
  bed = await KennelsBed.open({});
  await Promise.all(['home', 'north'].map((each) => bed.fill(each)));
  // These events pass no trigger, so they are not in the log.
  await bed.sql(`set session_replication_role = replica;
    insert into ${EVENTS} (position, stream, version, envelope)
    select nextval('tradewind_kennel.positions'), 'old-south/' || n, 1,
      json_build_object('id', n::text, 'type', 'old.v1', 'tenant', 'south', 'data', json_build_object('of', array['dog-' || n, 'all', 'group-' || n % 5]))
    from generate_series(1, ${HISTORY}) n`);
});
afterAll(() => bed.close());

async function exportEvents(tenant: string): Promise<string[]> {
  const file = `${bed.folder}/export-${(exports += 1)}`;
  expect(await bed.run(`tenants export ${tenant} --output ${file}`)).toMatchObject({ code: 0 });
  return readFileSync(file, 'utf8').match(/^\{"kind":"event".*/gm) ?? [];
}

async function findPerson(tenant: string, subject: string) {
  const all = { found: [] as unknown[], read: 0 };
  for (let after = 0; after !== undefined;) {
    const { found, read, next } = await bed.send(
      tenant,
      `GET /personal-data/kennel/events?subject=${subject}&after=${after}`,
    );
    [all.found, all.read, after] = [all.found.concat(found), all.read + read, next];
  }
  return all;
}

/** A session reports its reads when it ends. */
async function countReadEvents(): Promise<number> {
  const others = `select from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()`;
  await waitUntil('all sessions have ended', async () => (await bed.sql(others)).length === 0);
  const [row] = await bed.sql(
    `select seq_tup_read + idx_tup_fetch as read from pg_stat_user_tables where relid = '${EVENTS}'::regclass`,
  );
  return Number(row?.['read']);
}

test("a person's search reads their events, also those that only mention them", async () => {
  expect(await findPerson('south', 'dog-77')).toMatchObject({ found: [{}], read: 1 });
  expect(await findPerson('south', 'group-1')).toMatchObject({ read: HISTORY / 5 });
  expect((await findPerson('south', 'all')).found).toHaveLength(HISTORY);
});

test('exports are the same without the indexes, and a start builds those beside the appends', async () => {
  const exportAll = async (tenant: string) => [
    await exportEvents(tenant),
    (await findPerson(tenant, `dog-of-${tenant}`)).found,
  ];
  const indexed = [await exportAll('home'), await exportAll('north')];
  await bed.sql(
    `drop index ${EVENTS}_by_tenant; update pg_index set indisvalid = false where indexrelid = '${EVENTS}_by_value'::regclass`,
  );
  expect([await exportAll('home'), await exportAll('north')]).toEqual(indexed);
  await bed.running.stop();
  await bed.serve();
  const valid = `select from pg_index where indisvalid and indexrelid::regclass::text ^@ '${EVENTS}_by_'`;
  await waitUntil('both indexes are built', async () => (await bed.sql(valid)).length === 2);
});

test('events tail --since leaves out older events', async () => {
  expect((await bed.run('events tail --type paid --since 1h')).text).toContain('paid');
  expect(await bed.run('events tail --type paid --since 1ms')).toEqual({ code: 0, text: '' });
});

test("a tenant's export and the plan of its deletion do not read the events of others", async () => {
  await bed.running.stop();
  const planDeletion = () => bed.run('tenants delete north --dry-run');
  for (const command of [() => exportEvents('home'), () => exportEvents('north'), planDeletion]) {
    const before = await countReadEvents();
    await command();
    // Whoever opens a store reads a sample of a fixed size.
    expect((await countReadEvents()) - before).toBeLessThan(10_000);
  }
});

test('the plan of a deletion counts each event of a large tenant', async () => {
  expect((await bed.run('tenants delete south --dry-run')).text).toMatch(/events\s+12,?000/);
});
