import path from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { port, z } from 'tradewind';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { ServedBed } from '../tenants/conformance/served-bed.ts';
import club, { clubWith, markedName, users } from './conformance/club.ts';

jest.setTimeout(60_000);

class ClubBed extends ServedBed {
  checkout = { name: 'club', file: path.join(import.meta.dirname, 'conformance/club.ts') };

  async open(system: typeof club): Promise<void> {
    await this.openDatabase({});
    this.running = await this.database.serve(system, this.env);
    await this.listen();
  }
}

let bed: ClubBed | undefined;
afterEach(async () => {
  users.clear();
  await bed?.close();
  bed = undefined;
});

/** Serves a club whose members have all signed up. */
async function open(system: typeof club, ...members: string[]): Promise<ClubBed> {
  bed = new ClubBed('club');
  await bed.open(system);
  for (const memberId of members) {
    users.set(memberId, { mail: `${memberId}@example.org` });
    await bed.send(undefined, 'POST /members', { memberId, name: `Member ${memberId}` });
  }
  return bed;
}

const erasing = (id: string) => `personal-data erase ${id} --confirm ${id}`;
const says = (code: number, text: RegExp) => ({ code, text: expect.stringMatching(text) });

test('a port exports and erases a person, who is no caller afterwards', async () => {
  const at = await open(club, 'ada', 'bob');
  const statusOf = async (user: string) => {
    const request = { method: 'GET', path: '/me', headers: { cookie: `user=${user}` }, body: Buffer.alloc(0) };
    return (await at.running.handler(request)).status;
  };
  const exported = JSON.parse((await at.run('personal-data export ada')).text);
  expect(exported.ports).toEqual({ 'members.login': { mail: 'ada@example.org' } });
  expect(await at.run('personal-data erase ada --dry-run')).toEqual(says(0, /members.login has data/));
  expect([users.size, await statusOf('ada')]).toEqual([2, 204]);

  expect(await at.run(erasing('ada'))).toEqual(says(0, /^ada was erased[^]*members.login has erased/));
  expect([...users.keys()]).toEqual(['bob']);
  await waitUntil('the session has ended', async () => (await statusOf('ada')) === 401);
  expect(await statusOf('bob')).toBe(204);
});

test('an erasure ends with 1 while a port still has the person, and does not print their data', async () => {
  const result = await (await open(club, 'stubborn')).run(`${erasing('stubborn')} --json`);
  expect(result.code).toBe(1);
  expect(JSON.parse(result.text).ports).toEqual([{ port: 'members.login', state: 'stayed' }]);
});

test.each([
  [undefined, 1],
  ['none' as const, 0],
])('with a port whose database has people: %s, both commands end with %i', async (people, code) => {
  const adapters = { open: () => ({}), simulate: () => ({}) };
  const archive = port('archive', { database: 'service', ...adapters, ...(people && { people }) });
  const at = await open(clubWith(markedName, [archive]), 'ada');
  const text = code === 1 ? /members.archive.*lacks the option `people`/ : /members.login/;
  expect(await at.run('personal-data export ada')).toEqual(says(code, text));
  expect(await at.run(erasing('ada'))).toEqual(says(code, text));
});

test('in a system without marks, only the ports erase, and an unknown id is refused', async () => {
  const at = await open(clubWith(z.string()), 'ada');
  expect(await at.run(erasing('adda'))).toEqual(says(2, /no key and no personal data/));
  expect(await at.run(erasing('ada'))).toEqual(says(0, /only ports have erased data/));
  expect(users.size).toBe(0);
});

test('a port that can export but not erase is refused', () => {
  const people = { export: () => undefined } as never;
  expect(() => port('login', { open: () => 1, simulate: () => 1, people })).toThrow('needs both export and erase');
});
