import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { createProgress } from '@tradewind/client/progress.ts';
import { tellStory } from '@tradewind/simulation/story/story.ts';
import type { Patch } from './search/mutant.ts';
import { runCommand } from '@tradewind/simulator/run-command.ts';
import { loadScenario } from '@tradewind/simulator/threads/load-scenario.ts';
import type { ScenarioChoice } from '@tradewind/simulator/threads/messages.ts';
import { planting } from './search/patch-sources.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const inFile = (name: string) => (find: string, replace: string) => ({ file: `examples/hotel/${name}`, find, replace });
const [inBookings, inRooms, inBank] = [inFile('bookings.ts'), inFile('rooms.ts'), inFile('bank.ts')];
const [inSystem, inWorkload] = [inFile('system.ts'), inFile('workload.ts')];

/** `STORIES=1` plays all five mistakes, not two, and prints their stories. */
const TELLS_ALL = process.env['STORIES'] === '1';
const CHARGE = 'const accepted = await use(bank).charge({ key, bookingId, card });';
const PAYS_ONCE = 'a guest pays once for a confirmed booking, and for no other';

async function simulateHotel(patches: Patch[], count: number, scenario: ScenarioChoice = 'platform') {
  const { report, lines } = await runCommand({
    file: path.join(ROOT, 'examples/hotel/system.ts'),
    scenarios: [scenario],
    preload: planting(patches),
    seeds: { from: 1, count },
    threads: 1,
    progress: createProgress({ write: () => undefined }),
    replayCommand: (seed) => `replay ${seed}`,
  });
  if (TELLS_ALL) process.stderr.write(`\n${lines.join('\n')}\n(${lines.length} lines)\n`);
  return { ...report, lines };
}

/** Returns the number of the line that has this text, in a file of the hotel example. */
function lineOf(name: string, text: string): number {
  const lines = readFileSync(path.join(ROOT, 'examples/hotel', name), 'utf8').split('\n');
  return 1 + lines.findIndex((line) => line.includes(text));
}

test('a state that no snapshot could keep is named, and is no breach', async () => {
  const patches = [
    inRooms("id: 'roomId',", "id: 'roomId', snapshots: 'one',"),
    inRooms('exists: true })', 'exists: true, key: new (class Key {})() })'),
  ];
  expect(await simulateHotel(patches, 1)).toMatchObject({
    holds: true,
    lines: expect.arrayContaining([
      expect.stringMatching(/^warning: rooms: .* class Key at state\.key, which cannot be stored/),
    ]),
  });
}, 120_000);

test('a story says that an operator has sent a request to a route that customers may call too', async () => {
  const patches = [
    inRooms(
      "post('/rooms', rooms.Add)",
      "post('/rooms', rooms.Add, { roles: ['customer', 'operator'], shared: true, takes: 'all', shows: 'all' })",
    ),
    inSystem('holds <= 1', 'holds < 1'),
  ];
  const { lines } = await simulateHotel(patches, 1);
  const marks = (path: string) =>
    lines.filter((line) => line.includes(path)).map((line) => line.includes('as an operator'));
  expect([marks('POST /rooms')[0], marks('POST /bookings')[0]]).toEqual([true, false]);
}, 120_000);

test('a story on one database says so, and tells each step of a shared commit once and after its cause', async () => {
  const { scenario, system } = await loadScenario('platform', path.join(ROOT, 'examples/hotel/system.ts'));
  const { moments = [], seen = {} } = await scenario.run(scenario.createPlan(12), { traced: true });
  const texts = tellStory(system!, moments, { withReads: false, locate: () => undefined }).map(({ text }) => text);
  expect(texts[0]).toMatch(/on one database/);
  expect(texts.filter((text) => / Held/.test(text))).toHaveLength(seen['rooms.Held']!);
  const shared = texts.flatMap((text, at) => (text.endsWith('Hold → Held (same commit)') ? [texts[at - 1]] : []));
  expect(shared).toEqual(Array(Math.max(1, shared.length)).fill(expect.stringMatching(/Requested; sends Hold$/)));
}, 120_000);

describe('an ordinary mistake in the hotel is found within 200 seeds, and told in 25 lines', () => {
  const mistakes = [
    {
      mistake: 'the room is not released',
      patches: [inBookings(' })\n  .undo(rooms.Release, { done: rooms.Released })', ', mayStay: true })')],
      breaks: 'a booking holds its room if, and only if, it is confirmed',
      tells: [/POST \/bookings \{ bookingId: 'guest-\d+'/, /rooms +guest-\d+: Hold → Held/, /the saga ends cancelled/],
    },
    {
      mistake: 'each attempt to charge has a new key',
      isQuick: true,
      patches: [
        inBookings('{ use, key }) {', '{ use, runtime }) { const key = runtime.random.id();'),
        inBank(
          'const charge = charges.get(key);',
          'const charge = [...charges.values()].find((each) => key.endsWith(`:${each.bookingId}`));',
        ),
      ],
      breaks: PAYS_ONCE,
      tells: [/bank\.charge\([^]*bank\.charge\(/, / fault /],
    },
    {
      mistake: 'an error of the bank counts as a declined card',
      patches: [inBookings('bookingId, card });', 'bookingId, card }).catch(() => false);')],
      breaks: PAYS_ONCE,
      tells: [
        /bank\.charge takes effect, but its answer is lost/,
        /Charge → Declined/,
        /is cancelled, and has 1 charges/,
      ],
    },
    {
      mistake: 'a view relies on the order of two keys',
      isQuick: true,
      patches: [
        inBookings('from: [bookings],', 'from: [bookings, rooms],'),
        inBookings(
          "Confirmed: (_, hold) => ({ ...hold, status: 'confirmed' }),",
          "Held: (row) => row && { ...row, status: 'confirmed' },",
        ),
      ],
      breaks: 'a view gives the same row in each order of events that have different keys',
      tells: [/Requested, .*Held give .*"confirmed".*, but Held, Requested.* give /],
    },
    {
      mistake: 'a room that is taken is held again',
      patches: [inRooms('exists && !taken', 'exists')],
      breaks: 'a room is held by one booking at a time',
      tells: [/Hold → Held[^]*Hold → Held/, /2 bookings hold it/],
    },
  ];

  test.each(mistakes.filter(({ isQuick }) => isQuick === true || TELLS_ALL))(
    '$mistake',
    async ({ patches, breaks, tells }) => {
      const { lines, story = '', breach } = await simulateHotel(patches, 200);
      expect(lines[0]).toBe(`Seed ${breach?.seed} breaks "${breaks}":`);
      for (const pattern of tells) expect(story).toMatch(pattern);
      expect(lines).toContain(`Replay: replay ${breach?.seed}`);
      expect(lines.length).toBeLessThanOrEqual(25);
    },
    240_000,
  );
});

test('code that reads the real clock, randomness or network is named, with file and line', async () => {
  const escapes = "new Date(); crypto.randomUUID(); await fetch('http://127.0.0.1:9').catch(() => undefined);";
  const { holds, lines } = await simulateHotel(
    [
      inBookings(CHARGE, `${escapes} ${CHARGE}`),
      inRooms('exists && !taken', 'Math.random() < 2 && exists && !taken'),
      inBank(
        "import { port } from 'tradewind';",
        "import { port } from 'tradewind'; import { stat } from 'node:fs'; Date.now();",
      ),
      inBank('async paid() {', "async paid() { stat('.', () => undefined);"),
    ],
    3,
  );
  const charge = `examples/hotel/bookings.ts:${lineOf('bookings.ts', CHARGE)}`;
  expect(holds).toBe(false);
  expect(
    lines
      .slice(1)
      .map((line) => line.replace(/\): .*/, ')').trim())
      .sort(),
  ).toEqual([
    'examples/hotel/bank.ts:1 reads the real clock (Date.now)',
    `examples/hotel/bank.ts:${lineOf('bank.ts', 'async paid')} waits for real I/O (a file)`,
    `${charge} draws real randomness (crypto.randomUUID)`,
    `${charge} reads the real clock (new Date())`,
    `${charge} uses the real network (fetch)`,
    `examples/hotel/rooms.ts:${lineOf('rooms.ts', 'exists && !taken')} draws real randomness (Math.random)`,
  ]);
}, 120_000);

test('what must happen sometimes is counted, and fails the run if no seed has it', async () => {
  const sometimes =
    "sometimes: { 'a guest pays': async ({ use }) => (await use(bank).paid()).length > 0, 'it snows': () => false },";
  const { holds, lines } = await simulateHotel([inWorkload('visits: {', `${sometimes} visits: {`)], 3);
  expect(lines).toContainEqual(expect.stringMatching(/^in [123] of 3 seeds: a guest pays$/));
  expect({ holds, verdict: lines.at(-1) }).toEqual({
    holds: false,
    verdict: 'In no seed "it snows": play more seeds, or let a visit get there.',
  });
}, 120_000);

test('state that outlives a run is named as the reason why a seed goes two ways', async () => {
  const { story } = await simulateHotel(
    [
      inWorkload('const ROOMS =', 'let runs = 0; const ROOMS ='),
      inWorkload("'/rooms', { roomId }", "'/rooms', { roomId: `${roomId}-${++runs}` }"),
    ],
    3,
  );
  expect(story).toMatch(/^Seed 1 does not go the same way twice:\n.*'101-1'.*\n.*'101-7'/);
}, 120_000);

test('without a workload, requests are made from the schemas, and an error in the code is told with its line', async () => {
  const { story = '', seen } = await simulateHotel(
    [
      inSystem("workload: './workload.ts',", ''),
      inRooms('Release: (hold) =>', 'Release: (hold) => hold.nights.length &&'),
    ],
    20,
  );
  expect(seen).toMatchObject({ 'POST /rooms 200': expect.any(Number), 'POST /bookings 202': expect.any(Number) });
  expect(story).toMatch(/^Seed \d+ breaks "each command is handled in the end"/);
  expect(story).toContain(
    `throws at examples/hotel/rooms.ts:${lineOf('rooms.ts', 'Release:')}: Cannot read properties`,
  );
}, 240_000);

test('an Express router is no use of the real world, and answers a path that it does not have', async () => {
  const router = "router('/own', () => express.Router().get('/ok', (_, response) => void response.json({}))),";
  const { holds, seen } = await simulateHotel(
    [
      inRooms(
        "import { aggregate, post, service } from 'tradewind';",
        "import express from 'express'; import { aggregate, post, router, service } from 'tradewind';",
      ),
      inRooms('[room, post(', `[room, ${router} post(`),
      inWorkload('async setUp({ post }) {', "async setUp({ post, get }) { await get('/own/ok');"),
      inWorkload(
        'async guest({ id, post, random, sleep }) {',
        "async guest({ id, get, post, random, sleep }) { await get('/own/none');",
      ),
    ],
    1,
  );
  expect(holds).toBe(true);
  expect(Object.keys(seen)).toEqual(expect.arrayContaining(['GET /own/{path+} 200', 'GET /own/{path+} 404']));
}, 120_000);

test('the hotel holds when its databases go back or its log is lost, and an operator recovers them', async () => {
  const { holds, lines } = await simulateHotel([], 3, 'restores');
  expect({ holds, verdict: lines.at(-1) }).toEqual({ holds: true, verdict: '3 seeds, no breach' });
}, 120_000);
