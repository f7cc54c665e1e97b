import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { testDatabase, withClient } from '../harness/database.ts';

const root = path.resolve(import.meta.dirname, '../..');
const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-'));
const [CLI, POD] = ['platform/cli/tradewind', 'platform/deploy/pod/main.ts'];
const rooms = [path.join(root, 'examples/hotel/rooms.ts'), 'rooms'];
let database: Awaited<ReturnType<typeof testDatabase>>;

beforeAll(async () => void (database = await testDatabase()));
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await database.drop();
});

test.each([
  ['start', [CLI, 'start', 'examples/hotel/system.ts'], 'TRADEWIND_DEFAULTS=0.7'],
  ['serve', [CLI, 'serve', 'examples/hotel/system.ts'], 'RECEIPTS=copy'],
  ['serve --migrate-only', [CLI, 'serve', 'examples/hotel/system.ts', '--migrate-only'], 'RECEIPTS=copy'],
  ["a service's pod", [POD, 'service', ...rooms], 'CALLERS_EXEMPT=billing'],
  ["a service's migration", [POD, 'migrate', ...rooms], 'TRADEWIND_DEFAULTS=0.7'],
  ["the shop's gateway", ['services/gateway/main.ts'], 'TRADEWIND_DEFAULTS=0.7'],
  ["the shop's start", ['services/shop/start.ts'], 'ORDER_LOCATION=versioned'],
  ["the migration of the shop's customers", ['services/customers/migrate/main.ts'], 'CORRECTIONS=false'],
  ["the migration of the shop's customers", ['services/customers/migrate/main.ts'], 'SEAL_NAMES=false'],
  ["the migration of the shop's inventory", ['services/inventory/migrate/main.ts'], 'QUANTITY_EVENTS=true'],
])('%s ends with one line and code 2, and stores nothing', async (_, args, setting) => {
  const [name = '', value] = setting.split('=');
  const DATA = path.join(folder, 'data');
  const isLocal = args.some((each) => /start(\.ts)?$/.test(each));
  const env = { PATH: process.env.PATH, DATA, ...(!isLocal && { DATABASE_URL: database.url }), [name]: value };
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: root, env, encoding: 'utf8', timeout: 60_000 });
  expect([status, stderr]).toEqual([2, expect.stringMatching(new RegExp(`^.*${name}: is gone, so remove it.*\n$`))]);
  const { rows } = await withClient(database.url, (client) => client.query('select relname from pg_stat_user_tables'));
  expect([rows, existsSync(path.join(DATA, 'postgres'))]).toEqual([[], false]);
});
