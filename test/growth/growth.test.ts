import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { createProgram } from '@tradewind/cli/program.ts';
import type { Command } from 'commander';
import { describeWith } from '../harness/describe-with.ts';
import { recordConsole } from './console-requests.ts';
import { COMMANDS, NOT_PLAYED, PAGES, PROCESS, type Decision } from './decisions.ts';
import { LodgeBed } from './lodge-bed.ts';

jest.setTimeout(300_000);

/** The small size fills the first page of each list. */
const [SMALL, MORE] = [120, 300];
const SIZES = [
  { ended: SMALL, open: SMALL },
  { ended: SMALL + MORE, open: SMALL },
  { ended: SMALL, open: SMALL + MORE },
];

const beds = SIZES.map(() => new LodgeBed('growth'));
const onEach = <Result>(act: (bed: LodgeBed, at: number) => Promise<Result>) => Promise.all(beds.map(act));

beforeAll(async () => {
  await onEach(async (bed, at) => {
    await bed.open();
    await bed.fill(SIZES[at]!);
  });
});
afterAll(() => onEach((bed) => bed.close()));

/** Plays an act, and counts what it reads. Small tables are left out, since polls read those for as long as the act takes. */
async function countReads(bed: LodgeBed, act: (bed: LodgeBed) => Promise<unknown>): Promise<Map<string, number>> {
  const before = new Map((await bed.statistics()).map(({ name, read }) => [name, read]));
  await act(bed);
  const large = (await bed.statistics()).filter(({ written }) => written >= SMALL);
  return new Map(large.map(({ name, read }) => [name, read - (before.get(name) ?? 0)]));
}

/** An act grows if it reads a row for most of the further sagas. Polls read events too, but a saga has several of those. */
const toleranceOf = (table: string) => (table.endsWith('.events') ? 1.5 : 0.75) * MORE;

/** Plays an act at all sizes at once. */
async function expectGrowth(
  { growsWith, isLimited }: Decision,
  act: (bed: LodgeBed) => Promise<unknown>,
): Promise<void> {
  const [small, ...larger] = await onEach((bed) => countReads(bed, act));
  const [byHistory = [], byOpen = []] = larger.map((reads) =>
    [...reads]
      .filter(([table, rows]) => rows - (small?.get(table) ?? 0) > toleranceOf(table))
      .map(([table, rows]) => `${table}: ${small?.get(table)} rows, then ${rows}`),
  );
  // An ended saga has no timer. How often the open ones' timers are read is chance, since gauges use a slow count again.
  if (growsWith === 'open sagas') expect(byHistory.filter((line) => !line.includes('.timers:'))).toEqual([]);
  if (growsWith === 'nothing') expect([...byHistory, ...byOpen]).toEqual([]);
  // Growth that is expected must be seen, so the list stays true and the counter is known to work.
  else if (!isLimited) expect(growsWith === 'history' ? byHistory : byOpen).not.toEqual([]);
}

test('a start', () => expectGrowth(PROCESS.start, (bed) => bed.start()));

test('a scrape', () => expectGrowth(PROCESS.scrape, (bed) => bed.running.current()!.readMetrics()));

describeWith('chromium', () => {
  let recorded: Awaited<ReturnType<typeof recordConsole>>;
  beforeAll(async () => {
    recorded = await recordConsole(Object.keys(PAGES));
  });

  test('each page of the console is in decisions.ts', () => {
    const decided = Object.keys(PAGES).map((address) => address.split(/[/?]/)[0]);
    expect(recorded.menu).toContain('sagas');
    expect(recorded.menu.filter((page) => !decided.includes(page))).toEqual([]);
  });

  test.each(Object.entries(PAGES))('the page %s', (address, decision) =>
    expectGrowth(decision, (bed) => Promise.all([...recorded.requests.get(address)!].map((target) => bed.get(target)))),
  );
});

test('each command is in decisions.ts', async () => {
  const ignore = () => undefined;
  const terminal = {
    out: ignore,
    err: ignore,
    screen: { write: ignore },
    colour: false,
    interrupted: () => AbortSignal.abort(),
  };
  const program = await createProgram(
    { system: beds[0]!.checkout, commands: [] },
    { ...terminal, env: {}, args: ['--version'], exit: ignore },
  );
  const namesIn = ({ commands }: Command): string[] =>
    commands.length === 0 ? [''] : commands.flatMap((each) => namesIn(each).map((rest) => `${each.name()} ${rest}`));
  const names = namesIn(program);
  const lines = [...Object.keys(COMMANDS), ...Object.values(NOT_PLAYED).flat()];
  expect(new Set(lines.map((line) => names.find((name) => `${line} `.startsWith(name)) ?? line))).toEqual(
    new Set(names),
  );
});

test.each(Object.entries(COMMANDS))('tradewind %s', async (line, decision) => {
  const shown: string[] = [];
  const screen = { isTTY: true, write: (text: string) => shown.push(text) };
  if (decision.prepare) await onEach((bed) => bed.sql(decision.prepare!));
  const ended: { code: number; text: string }[] = [];
  await expectGrowth(decision, async (bed) => {
    const typed = line.replaceAll('FOLDER', bed.folder).replaceAll('SYSTEM', bed.checkout.file);
    ended.push(await bed.run(typed, { screen }));
    await bed.settle();
  });
  expect(ended.filter(({ code }) => code !== (decision.code ?? 0))).toEqual([]);
  if (decision.growsWith !== 'nothing' && !decision.isLimited) expect(shown).not.toEqual([]);
});
