import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import { withClient } from '../../../test/harness/database.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { KennelsBed } from './conformance/kennels-bed.ts';
import later, { waiting } from './conformance/kennels-later.ts';

jest.setTimeout(120_000);

const says = (code: number, text: string) => ({ code, text: expect.stringContaining(text) });
let bed: KennelsBed;
let exports = 0;

async function exportNorth(flags = '', env = bed.env) {
  const file = `${bed.folder}/export-${(exports += 1)}`;
  const { code, text } = await bed.run(`tenants export north --output ${file}${flags}`, { env });
  return { code, text: existsSync(file) ? readFileSync(file, 'utf8') : text };
}

beforeAll(async () => {
  bed = await KennelsBed.open({});
  await bed.listen();
  await Promise.all(['north', 'far-north'].map((each) => bed.fill(each)));
});
afterAll(() => (waiting.resolve(), bed.close()));

test.each([
  ['tenants resume North', 0, 'Did you mean north?'],
  ['tenants delete farnorth --dry-run', 1, 'Did you mean far-north?'],
  ['sagas show north/Dog-of-north', 2, 'Did you mean north/dog-of-north?'],
  ['sagas cancel bad-of-north', 2, 'write the id as TENANT/ID'],
  ['sagas show org|42/a', 2, '_.org.7C42'],
  ['events state dog north/dog-of-nroth', 2, 'Did you mean north/dog-of-north?'],
  ['events state dog North/dog-of-north', 2, 'Only the tenant North was searched'],
  ['events tail --correlation dog-of-north', 0, 'Did you mean north/dog-of-north?'],
  ['personal-data export dog-of-nort --tenant north', 0, 'Did you mean dog-of-north?'],
  ['personal-data erase dog-of-north --dry-run', 2, 'whether it needs --tenant'],
])('%s tells a near miss', async (line, code, text) => {
  expect(await bed.run(line)).toEqual(says(code, text));
});

test("a person's export fails if nothing reads it", async () => {
  const env = { PATH: process.env['PATH'], ...bed.env, TRADEWIND_SYSTEM: bed.checkout.file };
  const child = spawn(
    `${import.meta.dirname}/../../../platform/cli/tradewind`,
    ['personal-data', 'export', 'dog-of-north', '--tenant', 'north'],
    { env },
  );
  child.stdout.destroy();
  const [[code], errors] = await Promise.all([once(child, 'exit'), child.stderr.toArray()]);
  expect({ code, errors: errors.join('') }).toEqual({ code: 2, errors: expect.not.stringContaining('tradewind:') });
});

describe('after its services are gone from the declaration', () => {
  let before: string[];
  const dataIn = ({ text }: { text: string }) => text.split('\n').slice(1, -2);

  beforeAll(async () => {
    await bed.running.stop();
    before = dataIn(await exportNorth());
  });

  test.each([
    [
      'a rebuild',
      'office__projections.states set state = replace(state::text',
      'whole',
      'emptying',
      'is being rebuilt',
    ],
    [
      'a recovery',
      'kennel.levels set data = replace(data::text',
      '"marks"',
      '"recovering":true,"marks"',
      'lacks events',
    ],
  ])('an export fails during %s', async (_, ...[update, right, wrong, why]) => {
    await bed.sql(`update tradewind_${update}, '${right}', '${wrong}')::json`);
    expect(await exportNorth()).toEqual(says(2, why));
    await bed.sql(`update tradewind_${update}, '${wrong}', '${right}')::json`);
  });

  test("a tenant's export is the same as before, and fails without the keys", async () => {
    bed.checkout.file = `${import.meta.dirname}/conformance/kennels-later.ts`;
    bed.running = await bed.database.serve({ ...later, abandoned: ['kennel', 'office'] }, bed.env);
    expect(before.join()).toContain('owner-of-north');
    expect(dataIn(await exportNorth())).toEqual(before);
    expect(await exportNorth('', { ...bed.env, PERSONAL_KEYS_URL: '' })).toEqual(says(2, 'PERSONAL_KEYS_URL'));
    const copies = await exportNorth(' --with-copies');
    expect(new Set(dataIn(copies).flatMap((line) => JSON.parse(line).what ?? []))).toEqual(
      new Set(['timers', 'receipts', 'parked records', 'dead letters']),
    );
    expect(copies.text).not.toMatch(/\$sealed|far-north/);
  });

  test('an export fails if a table is emptied and filled again while it runs', async () => {
    const meals = 'tradewind_office__tables.meals';
    await withClient(bed.database.url, async (client) => {
      await client.query(
        `begin; create temp table kept as table ${meals}; truncate ${meals}; insert into ${meals} table kept`,
      );
      const exporting = exportNorth();
      await waitUntil(
        'the export waits',
        async () =>
          (await bed.sql(`select from pg_locks where not granted and relation = '${meals}'::regclass`)).length > 0,
      );
      await client.query('commit');
      expect(await exporting).toEqual(says(2, 'was emptied or replaced during the export'));
    });
  });

  test('a person is exported, and an erasure names the table that keeps their data', async () => {
    const [person, owner] = ['dog-of-north --tenant north', 'owner-of-north'];
    const { events, views } = JSON.parse((await bed.run(`personal-data export ${person}`)).text);
    expect([events.kennel[0].data, views]).toMatchObject([{ owner }, { 'kennel.dogs': [{ owner }] }]);
    const env = { ...bed.env, PERSONAL_KEYS_URL: '' };
    expect(await bed.run(`personal-data export ${person}`, { env })).toEqual(says(2, 'would not be whole'));
    expect(await bed.run(`personal-data erase ${person} --confirm dog-of-north`)).toEqual(
      says(1, 'NOT erased: cards.owner of office'),
    );
    expect((await bed.run(`personal-data export ${person}`)).text).not.toContain(owner);
  });

  test('a deletion takes all of its rows, names those that it cannot, and no late writer brings one back', async () => {
    await bed.sql(`
      alter schema tradewind_office__tables rename to named_by_an_option;
      update tradewind_kennel.levels set data = '{"duplicated":["dog-north/dog-of-north"]}' where name ~ '^store:unique:dog';
      insert into tradewind_kennel.levels values ('by-hand', 1, 0, 0, 0, '"north"'), ('slow-calls', 1, 0, 0, 0, '{"p":{"overdue":[{"oldest":"north/dog-of-north"}]}}');
      insert into tradewind_cattery.levels select 'failure:cattery.on.fed:' || ${selectAttribute('id')}, 1, 0, 0, 0, json_build_object('error', stream)
        from tradewind_kennel.events where stream ^@ 'dog-'`);
    const others = await bed.dump('of-far-north');
    await bed.send('north', 'POST /visits', { catId: 'cat-of-north' });
    const [right, wrong] = await Promise.all(['north', 'North'].map((each) => bed.run(`tenants suspend ${each}`)));
    expect(right?.text).not.toContain('Warning');
    expect(wrong).toEqual(says(0, 'Did you mean north?'));
    await waitUntil('the worker and the projection wait', async () => waiting.calls.size === 2);

    expect(await bed.run('tenants delete north --confirm north --abandon-sagas')).toEqual(
      says(1, 'levels in kennel has rows with its name'),
    );
    waiting.resolve();
    await bed.send('south', 'POST /visits', { catId: 'cat-of-south' });
    await waitUntil('the projection goes on', async () => (await bed.dump('cats .*of-south')).length > 0);
    await bed.running.stop();
    expect(await bed.dump('of-north')).toEqual([]);
    expect(await bed.dump('of-far-north')).toEqual(others);
    expect(await bed.sql('select tenant from named_by_an_option.cards')).toEqual([{ tenant: 'far-north' }]);
  });
});
