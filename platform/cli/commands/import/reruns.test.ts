import { mkdtempSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, expect, test } from '@jest/globals';
import type { ClientReply, ClientRequest } from '@tradewind/client/client.ts';
import * as fc from 'fast-check';
import { UserError } from '../../terminal.ts';
import { handleRows } from './handle-rows.ts';
import { identifyRows } from './journal/identify-rows.ts';
import { Journal } from './journal/journal.ts';
import { surveyRows } from './plan.ts';
import { beginReport, exitCodeOf, formatReport, type Report } from './report.ts';
import { Sender } from './send.ts';

// A row is a room and a value, such as `a1`. The value `?` cannot be read, and `!` is refused as a room's first.

const FAULTS = ['500 before', '500 after', 'killed before', 'killed after', 'outage', 'interrupted'] as const;
type Faults = ((typeof FAULTS)[number] | undefined)[];

const route = { method: 'POST', template: '/prices', idField: 'room', impliesId: false, filled: {}, keysKeptMs: 1e9 };
const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-reruns-'));
afterAll(() => rmSync(folder, { recursive: true }));

const reply = (status: number, code?: string): ClientReply => ({ status, headers: {}, body: { code }, tries: 1 });
const ofRoom = (rows: string[], room = '') => rows.filter((row) => row.startsWith(room));

function toRow([room, value]: string, place: number) {
  const [line, body] = [place + 2, { room, value }];
  return value === '?' ? { line, reason: 'unreadable' } : { line, path: '/prices', values: body, body };
}

/** A route with idempotency keys that lists its effects, and the journal of the imports into it. */
class Hotel {
  readonly effects: string[] = [];
  readonly file = path.join(mkdtempSync(path.join(folder, 'hotel-')), 'journal');
  readonly #answers = new Map<string | undefined, ClientReply>();

  /** @param faults what happens to each request of the run */
  async import(file: string[], accepts = false, faults: Faults = []): Promise<Partial<Report> & { code: number }> {
    const journal = await Journal.open(this.file);
    const options = { concurrency: 3, ...(accepts && { acceptChanges: true as const }) };
    const read = () => identifyRows(Readable.from(file.map(toRow)), journal, route);
    const { signal: stopping, stop, send, end } = this.#connect([...faults]);
    try {
      const plan = await surveyRows(read(), journal.history, 'prices', options);
      const report = beginReport({ dryRun: false, batch: 'prices', journal: this.file, rows: file.length }, plan);
      const sender = new Sender({ api: { send }, route, journal, batch: 'prices', stop });
      await handleRows({ options, route, rows: read(), plan, report, stopping }, (row, past) => sender.send(row, past));
      return { ...report, code: stopping.aborted ? 4 : exitCodeOf(report, options) };
    } catch (error) {
      if (error instanceof UserError) return { code: 2 };
      throw error;
    } finally {
      journal.close();
      end();
    }
  }

  /** After a kill, no request arrives, and `end` takes back what the journal has got since. */
  #connect(faults: Faults) {
    const stopping = new AbortController();
    let sizeAtKill: number | undefined;
    const send = async (request: ClientRequest) => {
      const fault = faults.shift() ?? '';
      if (sizeAtKill !== undefined || fault === 'outage') throw new Error('no connection');
      if (fault === 'interrupted') stopping.abort();
      if (fault.startsWith('killed')) sizeAtKill = statSync(this.file).size;
      if (fault.endsWith('after')) this.#answer(request);
      return /before|after/.test(fault) ? reply(500) : this.#answer(request);
    };
    const end = () => sizeAtKill !== undefined && truncateSync(this.file, sizeAtKill);
    return { signal: stopping.signal, stop: () => stopping.abort(), send, end };
  }

  #answer({ key, body }: ClientRequest): ClientReply {
    const known = this.#answers.get(key);
    if (known) return { ...known, headers: { 'idempotent-replay': 'true' } };
    const { room, value } = body as { room: string; value: string };
    const answer = value === '!' && ofRoom(this.effects, room).length === 0 ? reply(409, 'too-early') : reply(200);
    if (answer.status === 200) this.effects.push(room + value);
    this.#answers.set(key, answer);
    return answer;
  }
}

type Edit = (file: string[], change: { at: number; to: number; row: string }, earlier: string[][]) => string[];
const EDITS = {
  none: (file) => file,
  append: (file, { row }) => [...file, row],
  insert: (file, { at, row }) => file.toSpliced(at, 0, row),
  replace: (file, { at, row }) => file.toSpliced(at, 1, row),
  correct: (file) => file.map((row) => row.replace(/[?!]/, '4')),
  remove: (file, { at }) => file.toSpliced(at, 1),
  duplicate: (file, { at, to }) => file.toSpliced(to, 0, ...file.slice(at, at + 1)),
  move: (file, { at, to }) => file.toSpliced(at, 1).toSpliced(to, 0, ...file.slice(at, at + 1)),
  revert: (file, _, earlier) => earlier.at(-2) ?? file,
} satisfies Record<string, Edit>;

const rowOf = (values: string) =>
  fc.tuple(fc.constantFrom(...'aab'), fc.constantFrom(...values)).map((parts) => parts.join(''));
const faults = fc.array(fc.option(fc.constantFrom(...FAULTS), { nil: undefined, freq: 2 }), { maxLength: 3 });
const run = fc.record({
  edit: fc.constantFrom(...(Object.keys(EDITS) as (keyof typeof EDITS)[])),
  change: fc.record({ at: fc.nat(3), to: fc.nat(4), row: rowOf('1123?!') }),
  accepts: fc.boolean(),
  faults,
});
const SEARCH = { seed: 1, numRuns: 250 };

/** Checks what exit code 0 promises for one room. Only rows that the user has accepted as missing may be between the file's. */
function expectEffects(effects: string[], file: string[], hasMissing: boolean): void {
  if (!hasMissing) return expect(effects).toEqual(file);
  expect(effects.reduce((rest, each) => (each === rest[0] ? rest.slice(1) : rest), file)).toEqual([]);
  if (file.length > 0) expect(effects.at(-1)).toBe(file.at(-1));
}

test('after any edits and runs, exit code 0 means the effects of importing the last file once', async () => {
  const codes = new Set<number>();
  const [files, runs] = [fc.array(rowOf('1123?!'), { maxLength: 4 }), fc.array(run, { minLength: 3, maxLength: 6 })];
  const property = fc.property(files, runs, async (first, all) => {
    const [hotel, versions] = [new Hotel(), [first]];
    for (const { edit, change, accepts, faults } of all) {
      const file = EDITS[edit](versions.at(-1)!, change, versions);
      versions.push(file);
      const { code, missing = [] } = await hotel.import(file, accepts, faults);
      codes.add(code);
      for (const room of code === 0 ? 'ab' : '')
        expectEffects(ofRoom(hotel.effects, room), ofRoom(file, room), accepts && missing.length > 0);
    }
    for (const row of hotel.effects)
      expect(ofRoom(hotel.effects, row).length).toBeLessThanOrEqual(
        Math.max(...versions.map((file) => ofRoom(file, row).length)),
      );
  });
  await fc.assert(property, SEARCH);
  expect([...codes].sort()).toEqual([0, 1, 2, 4]);
}, 60_000);

test('a good file that only grows is imported in the end, whatever has stopped its runs', async () => {
  const runs = fc.array(fc.tuple(fc.array(rowOf('12'), { maxLength: 3 }), faults), { maxLength: 3 });
  const property = fc.property(runs, async (all) => {
    const [hotel, file] = [new Hotel(), new Array<string>()];
    for (const [added, faults] of all) {
      file.push(...added);
      await hotel.import(file, false, faults);
    }
    expect(await hotel.import(file)).toMatchObject({ code: 0 });
    for (const room of 'ab') expect(ofRoom(hotel.effects, room)).toEqual(ofRoom(file, room));
  });
  await fc.assert(property, { ...SEARCH, numRuns: 60 });
}, 60_000);

test.each([
  ['a? a2, a1 a2', false, 'line 2: line 3 of the same aggregate was sent already', 'a2 a1'],
  ['a! a2 a!, a! a2 a!', false, 'line 2: the row was refused (too-early), and line 4', 'a2 a!'],
  ['a1 b1 a2, a2 b1 a1', false, 'line 2: the row was sent after line 4', 'b1 a1 a2'],
  ['a1 b1, a1', false, 'the file lacks 1 row that the batch has sent (then line 3)', 'b1 a1'],
  ['a1, a2, a1', true, 'line 2: the row took effect before a row', 'a1 a1'],
])('the files %s end with a named row, which an edit cures', async (files, accepts, named, cured) => {
  const hotel = new Hotel();
  let last;
  for (const file of files.split(', ')) last = await hotel.import(file.split(' '), accepts);
  expect([last?.code, formatReport(last as Report)]).toEqual([1, expect.stringContaining(named)]);
  expect(await hotel.import(cured.split(' '), accepts)).toMatchObject({ code: 0 });
});

test('a journal of 0.5.0 gives the rows that are done, and their order', async () => {
  const hotel = new Hotel();
  writeFileSync(
    hotel.file,
    `
{"secret":"s"}
["prices","RCJ-2K0uQ6wq27hWdAFP",{"state":"sent","attempt":0,"at":1}]
["prices","RCJ-2K0uQ6wq27hWdAFP",{"state":"done"}]
["prices","kNyr73NoEvHMNfpfrbYr",{"state":"sent","attempt":0,"at":1}]
["prices","kNyr73NoEvHMNfpfrbYr",{"state":"done"}]
["prices","RCJ-2K0uQ6wq27hWdAFP.1",{"state":"sent","attempt":0,"at":1}]
["prices","RCJ-2K0uQ6wq27hWdAFP.1",{"state":"done"}]`,
  );
  expect(await hotel.import(['a1', 'a2', 'a1', 'a3'])).toMatchObject({ code: 0, importedBefore: 3 });
  expect(await hotel.import(['a2', 'a1', 'a1', 'a3'])).toMatchObject({ code: 1, outOfOrder: [{ line: 2 }] });
  expect(hotel.effects).toEqual(['a3']);
});
