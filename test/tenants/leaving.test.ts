import { readdirSync, readFileSync, statSync } from 'node:fs';
import { expect, jest, test } from '@jest/globals';
import { partitionForKey } from '@tradewind/log/partition.ts';
import { KennelsBed } from './kennels-bed.ts';

jest.setTimeout(120_000);

/** `home` is the first tenant, whose data has no name. The streams of `far-north` end as those of `north` do. */
const TENANTS = ['home', 'north', 'far-north'];
const says = (code: number, text: string) => ({ code, text: expect.stringContaining(text) });

async function expectLedgerToHold(bed: KennelsBed) {
  const result = JSON.parse((await bed.run(`ledger check --json --state ${bed.folder}/ledger`)).text);
  expect(result.invariants.filter(({ holds }: { holds: boolean }) => !holds)).toEqual([]);
  return result;
}

test.each([
  ['north', { LOG_LAYOUT: 'stores', PERSONAL_KEYS_IN_DATABASE: 'true' }],
  ['home', { LOG_LAYOUT: 'copies', PERSONAL_KEYS_IN_DATABASE: 'true' }],
])('the deletion of %s takes all of its rows, and none of the others', (tenant, env) =>
  KennelsBed.with(env, async (bed) => {
    await Promise.all(TENANTS.map((each) => bed.fill(each)));
    const remove = `tenants delete ${tenant} --confirm ${tenant}`;
    expect(await bed.run(`tenants delete ${tenant} --confirm other`)).toEqual(says(2, 'cannot be undone'));
    expect(await bed.run('tenants delete nroth --confirm nroth')).toEqual(says(2, 'check its spelling'));
    expect(await bed.run(remove)).toEqual(says(2, 'is still served'));
    await bed.run(`tenants suspend ${tenant}`);
    await expectLedgerToHold(bed);
    const before = await bed.dump('-of-');
    const dryRun = await bed.run(`tenants delete ${tenant} --dry-run --json`);
    expect(dryRun).toEqual(says(1, 'has open sagas (1)'));
    expect(JSON.parse(dryRun.text).mentions).toEqual(
      tenant === 'north' ? [{ place: 'office', what: 'tradewind_office__tables.plans', rows: 1 }] : [],
    );
    expect(await bed.dump('-of-')).toEqual(before);

    expect(await bed.run(`${remove} --abandon-sagas`)).toEqual(says(0, `The tenant ${tenant} is deleted`));
    expect(await bed.dump('-of-')).toEqual(before.filter((row) => !row.includes(`of-${tenant}`)));
    expect((await expectLedgerToHold(bed)).reading).toEqual({ kind: 'full', why: 'a tenant was deleted' });
    expect(await bed.run('recover')).toEqual(says(0, 'Nothing to recover'));
    expect(await bed.run('tenants list')).toEqual(says(0, 'deleted'));
    expect(await bed.run(`tenants resume ${tenant}`)).toEqual(says(2, 'cannot be undone'));
    expect(await bed.send(undefined, `GET /dogs?tenant=${tenant}`)).toBe('tenant-deleted');
    expect(await bed.pay(tenant)).toEqual({ outcome: 'ignored' });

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
    const admit = (of: string) =>
      bed.send('south', 'POST /dogs', { dogId: of, owner: 'Ada', chip: `chip-dog-of-${of}` });
    expect([await admit(tenant), await admit('far-north')]).toMatchObject([{ id: tenant }, 'value-taken']);
  }),
);

test('an export has one tenant in clear, and a suspension locks only its users out', () =>
  KennelsBed.with({}, async (bed) => {
    await Promise.all(TENANTS.map((each) => bed.fill(each)));
    await bed.run('tenants suspend north');
    const readAll = () =>
      Promise.all([
        bed.send('north', 'GET /dogs'),
        bed.send('home', 'GET /dogs'),
        bed.send(undefined, 'GET /dogs?tenant=north'),
      ]);
    const served = { items: [{}, {}] };
    expect(await readAll()).toMatchObject(['tenant-suspended', served, served]);
    for (const tenant of ['north', 'home']) {
      const file = `${bed.folder}/${tenant}.ndjson`;
      expect(await bed.run(`tenants export ${tenant} --output ${file}`)).toEqual(says(0, 'table meals'));
      const text = readFileSync(file, 'utf8');
      const lines = text
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line));
      expect(new Set(text.match(/-of-[a-z-]+/g))).toEqual(new Set([`-of-${tenant}`]));
      expect(text).toContain('9007199254740993');
      expect(
        lines.filter(({ row, event }) => (row ?? event?.data)?.owner === `owner-of-${tenant}`).map(({ kind }) => kind),
      ).toEqual(['event', 'event', 'view', 'view', 'table']);
      const { length: events } = await bed.dump(`kennel.events .*of-${tenant}`);
      expect(lines.at(-1).counts.map(({ rows }: { rows: number }) => rows)).toEqual([events, 2, 1, 2]);
      expect(statSync(file).mode & 0o777).toBe(0o600);
    }
    expect(await bed.run(`tenants export home --output ${bed.folder}/north.ndjson`)).toEqual(says(2, 'exists already'));
    expect(await bed.run(`tenants export nroth --output ${bed.folder}/x`)).toEqual(says(2, 'check its spelling'));
    expect(await bed.run(`tenants export org|42 --output ${bed.folder}/x`)).toEqual(says(2, '_.org.7C42'));
    expect(readdirSync(bed.folder).sort()).toEqual(['home.ndjson', 'keys', 'north.ndjson']);
    await bed.run('tenants resume north');
    expect(await readAll()).toMatchObject([served, served, served]);
  }));

test('a restore of the data and of older keys does not bring a deleted tenant back', () =>
  KennelsBed.with({}, async (bed) => {
    await Promise.all(['north', 'home'].map((each) => bed.fill(each)));
    const restore = await bed.backUp();
    await bed.run(`personal-data backup-keys ${bed.folder}/saved`);
    await bed.run('tenants suspend north');
    await bed.run('tenants delete north --confirm north --abandon-sagas');
    await restore();
    expect(JSON.parse((await bed.run(`personal-data restore-keys ${bed.folder}/saved --json`)).text)).toMatchObject({
      leftOut: 2,
    });
    await bed.sql(`update tradewind_kennel.timers set due_at = 0 where id ~ 'north'`);
    await bed.serve();
    expect(await bed.send('north', 'GET /dogs')).toBe('tenant-deleted');
    expect(await bed.run('ledger check')).toEqual(says(2, 'north may still have data in kennel, office'));
    expect(await bed.run('recover --dry-run')).toEqual(says(3, 'north may still have data'));
    expect(await bed.sql('select from tradewind_kennel.timers where due_at = 0')).toHaveLength(3);
    expect(await bed.run('recover')).toEqual(says(0, 'The tenant north is deleted'));
    expect(await bed.dump('of-north')).toEqual([]);
    await expectLedgerToHold(bed);
  }));
