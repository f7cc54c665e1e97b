import { once } from 'node:events';
import { cpSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import type { Launched } from '@tradewind/run/os/launch.ts';
import type { PostgresServer } from '@tradewind/run/start/postgres/server.ts';
import { startDatabaseServer } from '../bed/postgres.ts';
import { sql } from '../harness/database.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { InstallFolder } from './install-folder.ts';

const project = new InstallFolder().useSharedInstall();
let server: PostgresServer | undefined;
let app: Launched | undefined;
afterAll(async () => {
  await app?.stop('SIGKILL');
  await project.remove();
});

/** Starts the example by a plain `node`, and returns its origin. */
async function startApp(databaseUrl: string): Promise<string> {
  const started = (app = project.with({ DATABASE_URL: databaseUrl, PORT: '0' }).launch(process.execPath, 'app.ts'));
  await started.waitUntil('the application listens', () => started.out.endsWith('}\n'));
  return `http://127.0.0.1:${(JSON.parse(started.out) as { port: number }).port}`;
}

test('an Express application of 30 lines books a room; rolled back, its transaction starts nothing', async () => {
  cpSync(path.join(project.folder, 'node_modules/tradewind/examples/express-app'), project.folder, { recursive: true });
  expect(project.read('app.ts').trimEnd().split('\n')).toHaveLength(30);
  expect(project.read('node_modules/tradewind/docs/build/embedding.md')).toContain(project.read('app.ts'));
  server = await startDatabaseServer(project.bed);
  const origin = await startApp(server.url('postgres'));
  await sql(server.url('postgres'), "insert into guests values ('ada', 'of-ada', 1), ('bob', 'of-bob', 0)");
  const book = (session: string) => fetch(`${origin}/book/101`, { method: 'POST', headers: { session } });
  const bookingsOf = async (session: string) =>
    (
      (await (await fetch(`${origin}/hotel/bookings`, { headers: { session } })).json()) as {
        items: { status: string }[];
      }
    ).items;

  expect((await book('of-nobody')).status).toBe(401);
  expect((await book('of-bob')).status).toBe(500);
  expect(await (await book('of-ada')).json()).toMatchObject({ roomId: '101', guestId: 'ada' });
  await waitUntil('the booking is decided', async () => (await bookingsOf('of-ada'))[0]?.status !== 'pending');
  expect(await bookingsOf('of-ada')).toMatchObject([{ status: 'confirmed' }]);
  expect(await bookingsOf('of-bob')).toEqual([]);

  // The application never calls `process.exit`, so it ends only if `stop` leaves no handle open.
  app?.child.kill('SIGTERM');
  expect(await once(app!.child, 'exit', { signal: AbortSignal.timeout(15_000) })).toEqual([0, null]);
});

test('a second embed runs an edited file, and a bundle names the line that it needs', async () => {
  const system = project.read('node_modules/tradewind/examples/express-app/system.ts');
  project.write('edited.ts', system);
  project.write(
    'reload.ts',
    `import { readFileSync, writeFileSync } from 'node:fs';
    import { embed } from 'tradewind';
    import { rooms } from './edited.ts';
    writeFileSync('mended.ts', 'throw new Error("not yet")');
    await embed('mended.ts').catch(({ message }) => console.log(message));
    writeFileSync('mended.ts', 'export { default } from "./edited.ts"');
    await (await embed('mended.ts', { databaseUrl: process.argv[2] })).stop();
    for (const roomId of ['a', 'b']) {
      const hotel = await embed('edited.ts', { again: 'replace', databaseUrl: process.argv[2] });
      console.log(JSON.stringify((await hotel.as({ operator: 'app' }).send(rooms.Add, { roomId })).events[0].data));
      writeFileSync('edited.ts', readFileSync('edited.ts', 'utf8').replace('Added(added)', "Added({ roomId: 'edited' })"));
      if (roomId === 'b') await hotel.stop();
    }`,
  );
  server ??= await startDatabaseServer(project.bed);
  expect(project.runSync(process.execPath, 'reload.ts', server.url('postgres'))).toBe(
    'not yet\n{"roomId":"a"}\n{"roomId":"edited"}\n',
  );
  const bundling = [
    'reload.ts',
    '--bundle',
    '--platform=node',
    '--format=esm',
    '--outfile=bundle.mjs',
    '--log-level=error',
  ];
  project.runSync('node_modules/.bin/esbuild', ...bundling);
  expect(project.spawn(process.execPath, ['bundle.mjs']).stderr).toContain("external: ['tradewind']");
});
