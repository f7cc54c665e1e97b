import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { launch } from '../bed/launch.ts';
import { waitUntil } from '../harness/wait-until.ts';
import { InstallFolder } from './install-folder.ts';

const PUBLIC_URL = 'https://notes.example';

// The example installs Better Auth in its own folder, and finds Tradewind in the one above.
const project = new InstallFolder().useSharedInstall();
beforeAll(() => {
  project.enter('notes');
  project.write('package.json', JSON.stringify({ type: 'module' }));
  project.copyExample('login');
  Object.assign(project.env, { PUBLIC_URL, AUTH_SECRET: 's'.repeat(32) });
});
afterAll(() => project.remove());

const TRADEWIND = '../node_modules/.bin/tradewind';

test('the example has the right types, and holds in some seeds', () => {
  const options = '--strict --skipLibCheck --module nodenext --allowImportingTsExtensions --types node'.split(' ');
  expect(project.typeErrors(...options, 'people.ts', 'notes.ts', 'system.ts', 'workload.ts')).toEqual([]);
  const report = project.runSync(TRADEWIND, 'simulate', '--seeds', '3', '--threads', '1');
  expect(report).toMatch(/POST \/notes +200 × \d+, 401 × [^]*no breach/);
});

test('users sign up, see only their own notes, and lose a key or a session at its end', async () => {
  // With the console, `/` would lead there if the system had no page.
  const served = await launch(project.with({ CONSOLE: 'on' }), 'serve', { command: [TRADEWIND, 'serve'] });
  const send = (line: string, headers: object = {}, body?: object) => {
    const [method, path] = line.split(' ');
    const usual = { origin: PUBLIC_URL, 'sec-fetch-site': 'same-origin', 'content-type': 'application/json' };
    const all = { ...usual, 'idempotency-key': crypto.randomUUID(), ...headers };
    return fetch(served.origin() + path, { method, headers: all, body: JSON.stringify(body) });
  };
  const read = async (...request: Parameters<typeof send>) => JSON.parse(await (await send(...request)).text());
  const enter = async (way: string, email: string) => {
    const { headers } = await send(`POST /auth/${way}/email`, {}, { name: '', email, password: 'a long password' });
    return { cookie: String(headers.get('set-cookie')).split(';')[0] };
  };
  expect(await (await send('GET /')).text()).toContain('<title>Notes</title>');

  const [ada, bob] = [await enter('sign-up', 'ada@example.com'), await enter('sign-up', 'bob@example.com')];
  const { keyId, apiKey } = await read('POST /api-keys', ada);
  const key = { 'x-api-key': apiKey };
  const { id, after } = await read('POST /notes', key, { text: 'Buy milk' });
  expect(await read(`GET /notes?after=${after}`, ada)).toEqual({ items: [{ noteId: id, text: 'Buy milk' }] });
  expect(await read('GET /notes', bob)).toEqual({ items: [] });
  const refused = [send(`GET /notes/${id}`, bob), send(`DELETE /api-keys/${keyId}`, bob), send('POST /api-keys', key)];
  expect((await Promise.all(refused)).map(({ status }) => status)).toEqual([404, 404, 403]);

  await send(`DELETE /api-keys/${keyId}`, ada);
  await waitUntil('the key is refused', async () => (await send('GET /notes', key)).status === 401);
  await send('POST /auth/sign-out', ada, {});
  expect((await send('GET /notes', ada)).status).toBe(401);
  expect((await read('GET /notes', await enter('sign-in', 'ada@example.com'))).items).toHaveLength(1);

  const bobsKey = { 'x-api-key': (await read('POST /api-keys', bob)).apiKey };
  const { user } = await read('GET /auth/get-session', bob);
  const exported = served.project.runSync(TRADEWIND, 'personal-data', 'export', user.id);
  expect(exported).toContain('bob@example.com');
  const report = served.project.runSync(TRADEWIND, 'personal-data', 'erase', user.id, '--confirm', user.id);
  expect(report).toContain('The port people.auth has erased the person.');
  for (const credentials of [bob, bobsKey])
    await waitUntil('the user is refused', async () => (await send('GET /notes', credentials)).status === 401);
});
