import { readdirSync, readFileSync, statSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { partitionForKey } from '@tradewind/log/partition.ts';
import { KennelsBed } from './conformance/kennels-bed.ts';

jest.setTimeout(120_000);

/** `home` is the first tenant, whose data has no name. The streams of `far-north` end as those of `north` do. */
const TENANTS = ['home', 'north', 'far-north'];
const says = (code: number, text: string) => ({ code, text: expect.stringContaining(text) });

let bed: KennelsBed;
let restore: () => Promise<void>;

async function expectLedgerToHold() {
  const result = JSON.parse((await bed.run(`ledger check --json --state ${bed.folder}/ledger`)).text);
  expect(result.invariants.filter(({ holds }: { holds: boolean }) => !holds)).toEqual([]);
  return result;
}

const triggerThat = (body: string) => `
  create function public.mine() returns trigger language plpgsql as $$ begin ${body}; end $$;
  create trigger mine before delete on CARDS for each row execute function public.mine()`;

/** Runs commands beside a policy or a trigger called `mine`, as a role that does not bypass policies. */
async function withObstacle<Result>(statement: string, work: () => Promise<Result>): Promise<Result> {
  const run = (text: string) => bed.sql(text.replaceAll(/CARDS|MEALS/g, 'tradewind_office__tables.$&'));
  const [url, role] = [new URL(bed.database.url), `plain_${process.pid}`];
  await run(`create role ${role} login password 'plain' in role current_user; ${statement}`);
  bed.env['DATABASE_URL'] = Object.assign(url, { username: role, password: 'plain' }).href;
  return work().finally(() => {
    bed.env['DATABASE_URL'] = bed.database.url;
    return run(
      `drop policy if exists mine on CARDS; drop policy if exists mine on MEALS; drop function if exists public.mine cascade; drop role ${role}`,
    );
  });
}

// Each change waits some seconds for all processes, so the tests of a tenant build on each other.
describe.each<[string, Record<string, string>]>([
  ['home', { LOG_LAYOUT: 'copies', PERSONAL_KEYS_IN_DATABASE: 'true' }],
  ['north', { LOG_LAYOUT: 'stores' }],
])('when %s leaves', (tenant, env) => {
  const remove = `tenants delete ${tenant} --confirm ${tenant}`;
  const served = { items: [{}, {}] };

  beforeAll(async () => {
    bed = await KennelsBed.open(env);
    await Promise.all(TENANTS.map((each) => bed.fill(each)));
    restore = await bed.backUp();
    await bed.run(`personal-data backup-keys ${bed.folder}/saved`);
  });
  afterAll(() => bed.close());

  test.each([
    [`delete ${tenant} --confirm other`, 'cannot be undone'],
    ['delete nroth --confirm nroth', 'check its spelling'],
    [`delete ${tenant} --confirm ${tenant}`, 'is still served'],
    [`export ${tenant} --output FOLDER/saved`, 'exists already'],
    ['export nroth --output FOLDER/out', 'check its spelling'],
    ['export org|42 --output FOLDER/out', '_.org.7C42'],
  ])('%s is refused', async (line, why) => {
    expect(await bed.run(`tenants ${line.replace('FOLDER', bed.folder)}`)).toEqual(says(2, why));
    expect(readdirSync(bed.folder).filter((name) => name.startsWith('out'))).toEqual([]);
  });

  test('a suspension locks only its users out, until it is ended', async () => {
    const both = await Promise.all([bed.run(`tenants suspend ${tenant}`), bed.run('tenants suspend far-north')]);
    expect(both).toEqual([says(0, 'is suspended'), says(0, 'is suspended')]);
    expect(await bed.run('tenants resume far-north')).toEqual(says(0, 'is served again'));
    expect(await bed.send(tenant, 'GET /dogs')).toBe('tenant-suspended');
    expect(await bed.send(undefined, `GET /dogs?tenant=${tenant}`)).toMatchObject(served);
    expect(await bed.send('far-north', 'GET /dogs')).toMatchObject(served);
  });

  test('a recovery names a suspension that one service has lost', async () => {
    await bed.sql('delete from tradewind_office.closed_tenants');
    expect(await bed.run('recover')).toEqual(says(0, `${tenant} is suspended, but not in office`));
    expect(await bed.run(`tenants suspend ${tenant}`)).toMatchObject({ code: 0 });
  });

  test('its export has its data in clear, and no other', async () => {
    const file = `${bed.folder}/export.ndjson`;
    expect(await bed.run(`tenants export ${tenant} --output ${file}`)).toEqual(says(0, 'table meals'));
    const text = readFileSync(file, 'utf8');
    const lines = text
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(new Set(text.match(/-of-[a-z-]+/g))).toEqual(new Set([`-of-${tenant}`]));
    expect(text).toContain('9007199254740993');
    const inClear = lines.filter(({ row, event }) => (row ?? event?.data)?.owner === `owner-of-${tenant}`);
    expect(inClear.map(({ kind }) => kind)).toEqual(['event', 'event', 'view', 'view', 'table']);
    const { length: events } = await bed.dump(`kennel.events .*of-${tenant}`);
    expect(lines.at(-1).counts.map(({ rows }: { rows: number }) => rows)).toEqual([events, 2, 1, 2]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  if (!env['PERSONAL_KEYS_IN_DATABASE'])
    test.each([
      [
        'create policy mine on MEALS as restrictive for select using (false)',
        'the policy mine may hide rows of the table meals',
      ],
      ['create policy mine on MEALS as restrictive for delete using (false)', 'violates'],
      ['create policy mine on CARDS as restrictive for delete using (false)', 'keeps rows in the table cards'],
      [triggerThat('return null'), 'keeps rows in the table cards'],
      [triggerThat("raise 'append-only'"), 'append-only; in '],
    ])('the deletion does not begin after: %s', (statement, why) =>
      withObstacle(statement, async () => {
        expect(await bed.run(`${remove} --abandon-sagas`)).toEqual(says(2, why));
        expect(await bed.send(tenant, 'GET /dogs')).toBe('tenant-suspended');
      }),
    );

  test('an export refuses a policy that hides rows, unless it makes an exception', async () => {
    const exportWith = (condition: string) =>
      withObstacle(`create policy mine on MEALS as restrictive using (${condition})`, () =>
        bed.run(`tenants export ${tenant} --output ${bed.folder}/hidden`),
      );
    expect(await exportWith('false')).toEqual(says(2, 'the policy mine may hide rows'));
    expect(await exportWith("current_setting('tradewind.whole_tenant', true) = 'on'")).toEqual(says(0, 'table meals'));
  });

  test('a dry run changes nothing, and the deletion takes all of its rows and none of the others', async () => {
    await expectLedgerToHold();
    const example = tenant === 'home' ? 'dog-of-home' : 'dog-of-north of the tenant north';
    const comparison = { equal: false, live: 1, candidate: 1, differing: 1, examples: [example] };
    await bed.sql(
      `update tradewind_kennel__views.catalogues set notes = jsonb_set(notes::jsonb, '{rebuild,comparison}', '${JSON.stringify(comparison)}')`,
    );
    const checkMove = await bed.beginMove();
    const before = await bed.dump('-of-');
    const dryRun = await bed.run(`tenants delete ${tenant} --dry-run --json`);
    expect(dryRun).toEqual(says(1, 'has open sagas (1)'));
    expect(JSON.parse(dryRun.text).mentions).toEqual([
      { place: 'office', what: 'tradewind_office__tables.plans', rows: 1 },
    ]);
    expect(await bed.dump('-of-')).toEqual(before);
    await checkMove();

    expect(await bed.run(`${remove} --abandon-sagas`)).toEqual(says(0, `The tenant ${tenant} is deleted`));
    expect(await bed.dump('-of-')).toEqual(before.filter((row) => !row.includes(`of-${tenant}`)));
    expect((await expectLedgerToHold()).reading).toEqual({ kind: 'full', why: 'a tenant was deleted' });
    expect(await bed.run('recover')).toEqual(says(0, 'Nothing to recover'));
    await expect(checkMove()).rejects.toThrow('deleted after this move had begun');
  });

  test('it is refused from then on, and its unique values are free', async () => {
    expect(JSON.parse((await bed.run('tenants list --json')).text)).toMatchObject([{ tenant, state: 'deleted' }]);
    expect(await bed.run(`tenants resume ${tenant}`)).toEqual(says(2, 'cannot be undone'));
    expect(await bed.send(undefined, `GET /dogs?tenant=${tenant}`)).toBe('tenant-deleted');
    expect(await bed.pay(tenant)).toEqual({ outcome: 'ignored' });
    const admit = (of: string) =>
      bed.send('south', 'POST /dogs', { dogId: of, owner: 'Ada', chip: `chip-dog-of-${of}` });
    expect([await admit(tenant), await admit('far-north')]).toMatchObject([{ id: tenant }, 'value-taken']);
  });

  test('a listener gets a notice and no placeholder, and each placeholder has a key of its partition', async () => {
    const { events } = await bed.send(undefined, 'GET /log/kennel?limit=500');
    expect(events.filter(({ type }: { type: string }) => type.includes('deleted'))).toMatchObject([
      { data: { tenant, by: 'olga' } },
    ]);
    const placeholders = await bed.sql(`
      select partition, message::json ->> 'key' as key from (
        select partition, message from tradewind_kennel.log_records union all
        select partition, message from tradewind_brokers__log.records join tradewind_brokers__log.partitions using (partition_id)) records
       where message ~ 'event-deleted'`);
    expect(new Set(placeholders.map(({ key, partition }) => partitionForKey(key, 4) - partition))).toEqual(
      new Set([0]),
    );
  });

  if (env['PERSONAL_KEYS_IN_DATABASE']) return;

  test('a restore of the data and of older keys does not bring it back', async () => {
    await restore();
    expect(JSON.parse((await bed.run(`personal-data restore-keys ${bed.folder}/saved --json`)).text)).toMatchObject({
      leftOut: 2,
    });
    await bed.sql(`update tradewind_kennel.timers set due_at = 0 where id ~ 'of-north'`);
    await bed.serve();
    expect(await bed.send(tenant, 'GET /dogs')).toBe('tenant-deleted');
    expect(await bed.run('ledger check')).toEqual(says(2, 'north may still have data in kennel, office'));
    expect(await bed.run('recover --dry-run')).toEqual(says(3, 'north may still have data'));
    expect(await bed.sql('select from tradewind_kennel.timers where due_at = 0')).toHaveLength(3);
    expect(await bed.run('recover')).toEqual(says(0, 'The tenant north is deleted'));
    expect(await bed.dump('of-north')).toEqual([]);
    await expectLedgerToHold();
  });
});
