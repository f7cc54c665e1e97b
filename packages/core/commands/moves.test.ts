import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { addStandIns } from '@tradewind/run/loader/stand-ins/add.ts';
import { releaseScenario } from '@tradewind/simulation/releases/scenario.ts';
import { withWorkload } from '@tradewind/simulation/system/load.ts';
import { checkContracts } from '@tradewind/upkeep/evolution/check.ts';
import { recordOf, type ServiceRecord } from '@tradewind/upkeep/evolution/record.ts';
import { hasRun, hasRunExactly, withStart } from '@tradewind/upkeep/evolution/stored/history.ts';
import { judgeStore } from '@tradewind/upkeep/evolution/stored/judge.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { aggregate, contract, id, post, saga, service, system, worker, workload, z } from 'tradewind';
import { withCopies } from '../../../test/harness/receipts.ts';
import { createParts, readSettings } from '../services/runtime/create-service.ts';
import type { DeclaredService } from '../services/service.ts';
import { assembleSystem } from '../systems/system.ts';
import { MovesBed, type Release } from './conformance/bed.ts';
import {
  byAggregate,
  byCallingHandler,
  byHandler,
  byProgram,
  byWorkers,
  selling,
  stock,
  withNewCommands,
} from './conformance/stock.ts';

let bed: MovesBed;
beforeEach(() => void (bed = new MovesBed()));
afterEach(() => bed.stop());

const KINDS = {
  handler: { declared: byHandler() },
  aggregate: { declared: byAggregate('item') },
  'another aggregate': { declared: byAggregate('shelf') },
  worker: { declared: byWorkers() },
  program: { declared: byProgram(), calls: 'program' },
} satisfies Record<string, Release>;

const heir = { declared: byAggregate('item', 'handler') };
const callingHandler = { declared: byCallingHandler() };

const TAKEOVERS: [string, string, Release, Release][] = [
  ['handler', 'replacing aggregate', KINDS.handler, heir],
  ['handler', 'replacing worker', callingHandler, { declared: byWorkers('handler') }],
  ['handler', 'replacing program', callingHandler, { declared: byProgram('handler') }],
  ['worker', 'replacing program', KINDS.worker, { declared: byProgram('worker') }],
  ['program', 'replacing worker', KINDS.program, { declared: byWorkers('program'), calls: 'program' }],
];

type Act = (orderId: string) => unknown;
const place: Act = (orderId) => bed.place(orderId);
const cancel: Act = (orderId) => bed.cancel(orderId);
const withhold: Act = (orderId) => bed.withhold('hold', orderId);
const loseAnswer: Act = (orderId) => bed.loseAnswer(orderId);
const sendStep: Act = (orderId) => bed.send('hold', orderId);
const sendUndo: Act = (orderId) => bed.send('release', orderId);

/** Where a saga stands when the release changes, and what happens to it afterwards. */
const COURSES: Record<string, [before: Act[], after: Act[]]> = {
  sent: [
    [withhold, place],
    [sendStep, cancel],
  ],
  overtaken: [
    [withhold, place],
    [cancel, sendStep],
  ],
  barred: [
    [withhold, place, cancel],
    [sendStep, sendUndo],
  ],
  begun: [
    [loseAnswer, place],
    [sendStep, cancel],
  ],
  abandoned: [
    [loseAnswer, place],
    [cancel, sendStep],
  ],
  refused: [[(orderId) => bed.place(orderId, 'sold-out')], [sendStep]],
  done: [[place], [cancel]],
  repeated: [[place], [sendStep, cancel, sendUndo]],
  undoing: [[(orderId) => bed.withhold('release', orderId), place, cancel], [sendUndo]],
  undone: [
    [place, cancel],
    [sendUndo, sendStep],
  ],
};

async function actInTurns(sagas: { orderId: string; acts: Act[] | undefined }[]): Promise<void> {
  for (let turn = 0; sagas.some(({ acts = [] }) => turn < acts.length); turn += 1) {
    for (const { orderId, acts } of sagas) await acts?.[turn]?.(orderId);
    await bed.settle();
  }
}

/** Rolls a release out and back. A saga of each course is opened in each phase, and goes on in each later one. */
async function play(from: Release, to: Release): Promise<Record<'right' | 'waiting' | 'wrong', string[]>> {
  const phases = [[from], [from, to], [to], [from]];
  const spans = [
    [0, 1],
    [0, 2],
    [1, 1],
    [1, 2],
    [1, 3],
    [2, 3],
  ];
  const sagas = spans.flatMap((span) =>
    Object.entries(COURSES).map(([name, acts]) => ({ orderId: `${name}-${span.join('-')}`, span, acts })),
  );
  for (const [phase, releases] of phases.entries()) {
    await bed.run(...releases);
    for (const half of [0, 1])
      await actInTurns(
        sagas.filter(({ span }) => span[half] === phase).map(({ orderId, acts }) => ({ orderId, acts: acts[half] })),
      );
  }
  const verdicts = { right: [] as string[], waiting: [] as string[], wrong: [] as string[] };
  for (const { orderId } of sagas) verdicts[await judge(orderId)].push(orderId);
  for (const orderId of [...verdicts.waiting, ...verdicts.wrong]) await bed.skipUndo(orderId);
  expect(await bed.audit()).toEqual({ broken: [], inFlight: 0, cancelled: sagas.length });
  return verdicts;
}

/** A saga that has ended has no effect, or one that is undone in its place. One that waits has one effect at most. */
async function judge(orderId: string) {
  const effects = bed.effectsOf(orderId).join();
  if ((await bed.sagaOf(orderId)).status === 'ended') return /^((\w+) \+1,\2 -1)?$/.test(effects) ? 'right' : 'wrong';
  return /^(\w+ \+1)?$/.test(effects) ? 'waiting' : 'wrong';
}

const withoutHandling = (record: ServiceRecord): ServiceRecord => ({ ...record, handling: undefined });

function movesIn(before: ServiceRecord, after: DeclaredService, others = [selling]) {
  const { findings } = checkContracts([after, ...others], [before, ...others.map(recordOf)]);
  return findings.filter(({ code }) => code === 'command-moved').map(({ level, message }) => `${level} ${message}`);
}

async function simulate(from: DeclaredService, to: DeclaredService, seeds = 1): Promise<string[]> {
  const load = async (declared: DeclaredService) => {
    const services = [declared, selling];
    const visits = workload({
      visits: {
        async buyer({ id: orderId, post: send, sleep }) {
          await send('/orders', { orderId, itemId: 'i1' });
          await sleep('1s');
          await send(`/orders/${orderId}/cancel`);
        },
      },
    });
    const whole = assembleSystem(system('store', { services, workload: visits }), services);
    const loaded = { ...whole, file: import.meta.filename, serviceFiles: new Map() };
    return withWorkload(await addStandIns(loaded, { withoutPrograms: true }));
  };
  const scenario = releaseScenario({ old: await load(from), new: await load(to) }, { order: [], rollsBack: true });
  const found = new Set<string>();
  for (let seed = 1; seed <= seeds; seed += 1)
    for (const { invariant, subject } of (await scenario.run(scenario.createPlan(seed))).breaches)
      found.add(`${invariant} ${subject}`);
  return [...found];
}

/** Returns why a start is refused on the bed's data, after these declarations have started. */
function refusalsOf(declared: DeclaredService, ...earlier: ServiceRecord[]): string[] {
  const [current, history] = [
    recordOf(declared),
    earlier.reduce<ReturnType<typeof withStart> | undefined>((all, each) => withStart(all, each, true), undefined),
  ];
  const events = bed
    .stored('stock')
    .map((each) => ({ ...each, stream: each.subject, version: each.streamversion ?? 0 }));
  const runs = { hasRun: hasRun(history, current), hasRunExactly: hasRunExactly(history, current) };
  const orphans = judgeStore({
    declared,
    current,
    last: history?.last,
    ...runs,
    events,
    isComplete: true,
    openSagas: [],
  });
  return orphans.filter(({ harms }) => harms).map(({ text }) => text);
}

const BOTH = (level: string) => [`${level} stock.Hold`, `${level} stock.Release`];
const REFUSED = [
  expect.stringMatching(/Hold.*replaces: 'handler'/),
  expect.stringMatching(/Release.*replaces: 'handler'/),
];

describe('a step and its undo that move with open sagas, beside old processes, and back', () => {
  const backwards = TAKEOVERS.map(([a, b, from, to]): (typeof TAKEOVERS)[number] => [b, a, to, from]);
  test.each([...TAKEOVERS, ...backwards])('are right from the %s to the %s', async (_, __, from, to) => {
    expect(await play(from, to)).toMatchObject({ waiting: [], wrong: [] });
    expect(movesIn(recordOf(from.declared), to.declared)).toEqual(BOTH('safe'));
  });

  const names = Object.keys(KINDS) as (keyof typeof KINDS)[];
  const cells = names.flatMap((from) => names.filter((to) => to !== from).map((to) => [from, to] as const));
  test.each(cells)('are told from %s to %s, and no undo is faked', async (from, to) => {
    const [before, after] = [KINDS[from], KINDS[to]];
    expect(movesIn(recordOf(before.declared), after.declared)).toEqual(BOTH('break'));
    const { waiting, wrong } = await play(before, after);
    expect(waiting).toEqual(expect.arrayContaining(['done-0-2', 'done-2-3', 'undoing-0-2']));
    // Inbox and receipts do not know of each other, so a command that is sent again can get past both.
    const canRepeat = [from, to].includes('handler') ? /^(?!done|undoing|refused)/ : /^$/;
    expect(wrong.filter((orderId) => !canRepeat.test(orderId))).toEqual([]);
    if (from === 'handler') expect(refusalsOf(after.declared, recordOf(before.declared))).toEqual(REFUSED);
  });
});

describe('an undo that has reached a part which never saw its step', () => {
  async function cancelAfterMove(from: Release, to: Release, meanwhile?: () => unknown): Promise<void> {
    await bed.run(from);
    await bed.place('o1');
    await bed.settle();
    await meanwhile?.();
    await bed.run(to);
    await bed.cancel('o1');
    await bed.settle();
  }
  const resumeOn = async (release: Release) => {
    await bed.run(release);
    await bed.resume('o1');
    await bed.settle();
  };
  const expectUndone = async (where: string) => {
    expect(bed.effectsOf('o1')).toEqual([`${where} +1`, `${where} -1`]);
    expect(await bed.audit()).toEqual({ broken: [], inFlight: 0, cancelled: 1 });
  };

  test.each([
    ['done', false],
    ['begun', true],
  ])('says that it was %s, stays rejected, and is done after a rollback', async (word, losesAnswer) => {
    if (losesAnswer) bed.loseAnswer('o1');
    await cancelAfterMove(KINDS.worker, KINDS.aggregate);
    expect(bed.stored('sales').at(-1)?.data).toEqual({
      step: 'release',
      detail: expect.stringContaining(`the step was ${word} by the worker, and the aggregate item never saw it`),
    });
    await resumeOn(KINDS.aggregate);
    expect(await bed.sagaOf('o1')).toMatchObject({ status: 'compensation-failed' });
    await resumeOn(KINDS.worker);
    await expectUndone('provider');
  });

  test.each([
    ['the handler is back', KINDS.handler],
    ['the aggregate has the option', heir],
  ])('is done once %s', async (_, release) => {
    await cancelAfterMove(KINDS.handler, KINDS.aggregate);
    expect(await bed.sagaOf('o1')).toMatchObject({ status: 'compensation-failed' });
    await resumeOn(release);
    await expectUndone('item');
  });

  test('waits although the aggregate has the option, if the handler has written elsewhere', async () => {
    await cancelAfterMove(callingHandler, heir);
    expect(await bed.sagaOf('o1')).toMatchObject({ status: 'compensation-failed' });
    await resumeOn(callingHandler);
    await expectUndone('provider');
  });

  test('runs as released if the receipt names no part', async () => {
    await cancelAfterMove(KINDS.worker, KINDS.aggregate, () => {
      const { levels } = bed.memory.of('stock').store;
      const level = levels.get('receipt:sales.order:hold:0:o1')!;
      levels.set(level.name, { ...level, data: { ...(level.data as object), by: undefined } });
    });
    expect(bed.effectsOf('o1')).toEqual(['item -1', 'provider +1']);
    expect(await bed.audit()).toEqual({ broken: [], inFlight: 0, cancelled: 1 });
  });

  test.each([
    ['an aggregate', KINDS.handler, heir, 'item'],
    ['a worker', callingHandler, { declared: byWorkers('handler') }, 'provider'],
  ])('is done by %s that replaces the handler, long after the inbox is pruned', async (_, from, to, where) => {
    await cancelAfterMove(from, to, async () => {
      const { store } = bed.ports;
      await store?.prune({ inbox: Infinity, answers: 0 });
      const other = {
        ...bed.stored('stock')[0]!,
        type: 'tradewind.stock.refused.v1',
        causationid: 'c',
        correlationid: 'c',
      };
      const events = Array.from({ length: 250 }, (__, at) => ({ ...other, id: `e${at}` }));
      await store?.append([{ stream: other.subject, expected: 'any', events }]);
    });
    await expectUndone(where);
  });
});

test('a recovery rebuilds the inbox rows of a part that replaces a handler, and receipts that name the part of their step', async () => {
  for (const [orderId, release] of Object.entries({ o1: KINDS.worker, o2: heir })) {
    await bed.run(release);
    await bed.place(orderId);
    await bed.settle();
  }
  const runtime = { clock: bed.clock, random: bed.random, metrics: new Registry(), logger: pino({ level: 'silent' }) };
  const hooks = createParts(heir.declared, bed.ports, runtime, readSettings(heir.declared, {}));
  expect(bed.happened('stock')).toEqual(['held', 'held']);
  for (const event of bed.stored('stock')) {
    const commandId = event.causationid;
    const [implied] = hooks.flatMap(({ recovery }) => recovery?.implied?.(event, { commandId }) ?? []);
    expect(implied?.inbox).toContainEqual({ consumer: 'stock.hold', messageId: commandId });
    expect(implied?.levels?.[0]?.data?.(undefined)).toEqual(
      withCopies(bed.memory.of('stock').store.levels.get(`receipt:${commandId}`)?.data, commandId, bed.stored('stock')),
    );
  }
  for (const orderId of ['o1', 'o2']) await bed.cancel(orderId);
  await bed.settle();
  await bed.skipUndo('o1');
  expect(await bed.audit()).toEqual({ broken: [], inFlight: 0, cancelled: 2 });
});

test('a part that replaces a handler leaves the inbox rows by which a handler of 0.7.0 repeats nothing', async () => {
  await bed.run(heir);
  bed.withhold('hold', 'overtaken');
  for (const act of [place, cancel]) {
    for (const orderId of ['done', 'overtaken']) await act(orderId);
    await bed.settle();
  }
  const rows = ['hold', 'release'].flatMap((step) =>
    ['done', 'overtaken'].map((orderId) => JSON.stringify([`stock.${step}`, `sales.order:${step}:0:${orderId}`])),
  );
  expect([...bed.memory.of('stock').store.inbox.keys()].sort()).toEqual(rows);
  expect(await bed.audit()).toEqual({ broken: [], inFlight: 0, cancelled: 2 });
});

test('new commands for the new part are a safe move: each saga is undone by the part that did its step', async () => {
  const moved = withNewCommands();
  await bed.run(KINDS.worker);
  await bed.place('old');
  await bed.settle();
  await bed.run({ declared: moved.stock });
  await bed.replaceSales(moved.selling);
  await bed.place('new');
  await bed.clock.sleep(3_000);
  for (const orderId of ['old', 'new']) await bed.cancel(orderId);
  expect(await bed.audit()).toEqual({ broken: [], inFlight: 0, cancelled: 2 });
  expect([bed.effectsOf('old'), bed.effectsOf('new')]).toEqual([
    ['provider +1', 'provider -1'],
    ['item +1', 'item -1'],
  ]);
  expect(checkContracts([moved.stock, moved.selling], [KINDS.worker.declared, selling].map(recordOf)).verdict).toBe(
    'compatible',
  );
});

describe('contracts check', () => {
  const ofHandler = recordOf(KINDS.handler.declared);

  test('passes an aggregate that replaces a handler, and cannot judge the end of that option', () => {
    expect(checkContracts([heir.declared, selling], [ofHandler, recordOf(selling)]).verdict).toBe('compatible');
    expect(movesIn(recordOf(heir.declared), KINDS.aggregate.declared)).toEqual(BOTH('unknown'));
  });

  test('sees a move to a new aggregate in a record of 0.7.0', () => {
    expect(movesIn(withoutHandling(ofHandler), KINDS.aggregate.declared)).toEqual(BOTH('break'));
    expect(movesIn(withoutHandling(ofHandler), heir.declared)).toEqual(BOTH('safe'));
    expect(movesIn(withoutHandling(recordOf(heir.declared)), heir.declared)).toEqual([]);
  });

  test('refuses a step that leaves its undo behind, and an undo that leaves its step', () => {
    const item = aggregate(stock, 'item', {
      id: 'itemId',
      initial: {},
      decide: { Hold: stock.Held },
      evolve: {},
      replaces: 'handler',
    });
    const split = service(stock, [item, worker(stock.Release, { run: stock.Released, replaces: 'handler' })] as never);
    expect(movesIn(ofHandler, split)).toEqual(BOTH('break'));
    expect(movesIn(recordOf(heir.declared), split)).toEqual(['break stock.Release']);
  });

  test('refuses a move if the sagas are in another repository, and only notes it if no saga has an undo', () => {
    const [before, after] = [recordOf(KINDS.worker.declared), KINDS.aggregate.declared];
    const sales = contract('sales');
    const input = z.object({ orderId: id, itemId: id });
    const plain = saga(sales, 'order', { input, id: 'orderId' })
      .step(stock.Hold, { done: stock.Held, mayStay: true })
      .step(stock.Release, { done: stock.Released, mayStay: true });
    expect(movesIn(before, after, [])).toEqual(BOTH('break'));
    expect(movesIn(before, after, [service(sales, [post('/orders', plain)])])).toEqual(BOTH('note'));
    expect(movesIn(recordOf(after), KINDS['another aggregate'].declared, [])).toEqual([]);
  });
});

test('a start refuses an aggregate on the streams of a handler of 0.7.0, but no rollback', async () => {
  await bed.run(KINDS.handler);
  await bed.place('o1');
  await bed.settle();
  const [ofHandler, { declared }] = [recordOf(KINDS.handler.declared), KINDS.aggregate];
  expect(refusalsOf(declared, withoutHandling(ofHandler))).toEqual(REFUSED);
  expect(refusalsOf(heir.declared, withoutHandling(ofHandler))).toEqual([]);
  expect(refusalsOf(declared, recordOf(declared), ofHandler)).toEqual([]);
});

describe('simulate --against', () => {
  const TOLD = ['moved-commands-stay-safe stock.Hold', 'moved-commands-stay-safe stock.Release'];

  test.each([
    ['handler', 'aggregate'],
    ['aggregate', 'worker'],
    ['worker', 'program'],
  ] as const)('fails a move from %s to %s', async (from, to) => {
    expect((await simulate(KINDS[from].declared, KINDS[to].declared)).slice(0, 2)).toEqual(TOLD);
  });

  test('passes an aggregate that replaces a handler, unless that handler keeps no inbox', async () => {
    expect(await simulate(byHandler(), heir.declared, 4)).toEqual([]);
    expect(await simulate(byHandler({ keepsInbox: false }), heir.declared)).toContain(TOLD[0]);
  });
});

test('the option replaces takes only what a part of its kind can replace', () => {
  expect(() => byAggregate('item', 'worker' as never)).toThrow("replaces of the aggregate item must be 'handler'");
  expect(() => byProgram(true as never)).toThrow("must be 'handler' or 'worker'");
});
