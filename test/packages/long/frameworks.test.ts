import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Launched } from '@tradewind/run/os/launch.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { startPostgres, type PostgresServer } from '@tradewind/run/start/postgres/server.ts';
import { ROOT } from '../../bed/versions.ts';
import { sql } from '../../harness/database.ts';
import { waitUntil } from '../../harness/wait-until.ts';
import { InstallFolder } from '../install-folder.ts';

// The applications of docs/build/frameworks.md, each installed and built as its framework does it.

const PAGE = readFileSync(path.join(ROOT, 'docs/build/frameworks.md'), 'utf8');
const SYSTEM = readFileSync(path.join(ROOT, 'examples/express-app/system.ts'), 'utf8');
const TYPES = ['typescript@7.1.2', '@types/node@26'];
const COMPILER = {
  module: 'nodenext',
  target: 'es2023',
  strict: true,
  skipLibCheck: true,
  outDir: 'dist',
  types: ['node'],
};

let [project, server, app]: [InstallFolder?, PostgresServer?, Launched?] = [];
beforeEach(async () => {
  project = new InstallFolder();
  server = await startPostgres({ folder: path.join(project.folder, '.postgres'), say: () => undefined });
  mkdirSync(path.join(project.folder, 'app'));
  project.enter('app');
  Object.assign(project.env, { NEXT_TELEMETRY_DISABLED: '1', NODE_ENV: undefined });
});
afterEach(async () => {
  await app?.stop('SIGKILL');
  await server?.stop();
  await project?.remove();
});

function create(name: string, files: Record<string, string | object>, packages: string[]): InstallFolder {
  const ofPage = [...PAGE.matchAll(new RegExp(`^\`\`\`ts\\n// ${name}/(\\S+)\\n(.*?)^\`\`\`$`, 'gms'))];
  for (const [file, text] of [
    ...ofPage.map(([, file = '', text = '']) => [file, text] as const),
    ...Object.entries(files),
  ]) {
    mkdirSync(path.dirname(path.join(project!.folder, file)), { recursive: true });
    writeFileSync(path.join(project!.folder, file), typeof text === 'string' ? text : JSON.stringify(text));
  }
  project!.install(String(process.env['TRADEWIND_TEST_TARBALL']), ...packages, ...TYPES);
  return project!;
}

async function start(...args: string[]): Promise<string> {
  const [port] = await findFreePorts(1);
  const env = { ...project!.env, DATABASE_URL: server!.url('postgres'), PORT: String(port) };
  const origin = `http://127.0.0.1:${port}/hotel`;
  app = new Launched(process.execPath, args, { cwd: project!.folder, env });
  const answers = () =>
    fetch(`${origin}/bookings`).then(
      ({ status }) => status === 401,
      () => false,
    );
  await app.waitUntil('the application answers', answers, 180_000);
  return origin;
}

/** Books the room, and reads the stream of the guest's bookings until it has the outcome. */
async function book(origin: string, guest: string): Promise<string | undefined> {
  const { body } = await fetch(`${origin}/bookings`, { headers: { guest, accept: 'text/event-stream' } });
  const answer = await fetch(`${origin}/bookings`, {
    method: 'POST',
    headers: { guest, 'content-type': 'application/json', 'idempotency-key': guest },
    body: JSON.stringify({ roomId: '101' }),
  });
  expect(answer.status).toBe(202);
  let text = '';
  for await (const chunk of body!) {
    const [outcome] = /confirmed|cancelled/.exec((text += Buffer.from(chunk as Uint8Array).toString())) ?? [];
    if (outcome) return outcome;
  }
  return undefined;
}

test('Hono, compiled by tsc', async () => {
  const files = {
    'system.ts': SYSTEM,
    'package.json': { type: 'module' },
    'tsconfig.json': { compilerOptions: COMPILER },
  };
  create('hono', files, ['hono@5.0.6', '@hono/node-server@2.2.0']).runSync('node_modules/.bin/tsc');
  expect(await book(await start('dist/app.js'), 'ada')).toBe('confirmed');
  expect(await app!.stop()).toBe(0);
});

test('NestJS, built as CommonJS', async () => {
  const compilerOptions = { ...COMPILER, rootDir: 'src', experimentalDecorators: true, emitDecoratorMetadata: true };
  const files = { 'src/system.ts': SYSTEM, 'package.json': {}, 'tsconfig.json': { compilerOptions } };
  const nest = ['common', 'core', 'platform-express'].map((each) => `@nestjs/${each}@12.6.3`);
  create('nest', files, [...nest, '@nestjs/cli@12.0.15', 'reflect-metadata@0.2.2', 'rxjs@7.8.2']).runSync(
    'node_modules/.bin/nest',
    'build',
  );
  expect(project!.read('dist/main.js')).toContain('require("tradewind")');
  expect(await book(await start('dist/main.js'), 'ada')).toBe('confirmed');
});

test('Next.js, built for production, and reloaded in development', async () => {
  const react = ['react@19.3.1', 'react-dom@19.3.1', '@types/react@19'];
  create('next', { 'system.ts': SYSTEM, 'package.json': {} }, ['next@16.5.3', ...react]).runSync(
    'node_modules/.bin/next',
    'build',
  );
  const next = (command: string) => start('node_modules/next/dist/bin/next', command, '--hostname', '127.0.0.1');
  expect(await book(await next('start'), 'ada')).toBe('confirmed');
  await app!.stop();

  const origin = await next('dev');
  expect(await book(origin, 'bob')).toBe('cancelled');
  project!.write('system.ts', SYSTEM.replace('exists && !taken', 'exists'));
  let guests = 0;
  const isBooked = async () => (await book(origin, `guest-${(guests += 1)}`).catch(() => undefined)) === 'confirmed';
  await waitUntil('the edited rule holds', isBooked, { withinMs: 60_000, everyMs: 1_000 });
  const sessions = await sql(server!.url('postgres'), "select distinct pid from pg_locks where locktype = 'advisory'");
  expect(sessions).toHaveLength(1);
  await app!.stop();
});
