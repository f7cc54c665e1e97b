import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { createServiceHandler } from '@tradewind/chassis/http/handler.ts';
import type { Service } from '@tradewind/chassis/service.ts';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { contract, get, id, post, saga, service, worker, z } from 'tradewind';
import { DyingProcess } from '../../../test/harness/dying-process.ts';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';

const job = z.object({ jobId: id });
const desk = contract('desk', {});
const prints = contract('prints', { commands: { Render: job, Shred: job }, events: { Rendered: job, Shredded: job } });
const posts = contract('posts', { commands: { Send: job }, events: { Sent: job } });

let bed: SystemTestBed;
let front: Replica;
let current: DyingProcess;
let running: Service[];
let deaths: number;
let isDebugged: boolean;
/** The calls that have begun, such as `render huge`. */
let calls: string[];
/** What a call does before it returns. */
let behave: (call: string) => Promise<unknown> | undefined;

async function perform(verb: string, { jobId }: { jobId: string }) {
  calls.push(`${verb} ${jobId}`);
  await behave(`${verb} ${jobId}`);
  return { jobId };
}

const printing = saga(desk, 'printing', { input: job, id: 'jobId' })
  .step(prints.Render, { done: prints.Rendered })
  .undo(prints.Shred, { done: prints.Shredded })
  .wait('20s');
const mailing = saga(desk, 'mailing', { input: job, id: 'jobId' }).step(posts.Send, {
  done: posts.Sent,
  mayStay: true,
});
const office = service(desk, [
  ...[post('/jobs', printing), post('/jobs/{id}/cancel', printing.cancel), get('/jobs/{id}', printing)],
  ...[post('/mails', mailing), get('/mails/{id}', mailing)],
]);
const printer = service(prints, [
  worker(prints.Render, { run: async (data) => prints.Rendered(await perform('render', data)) }),
  worker(prints.Shred, { run: async (data) => prints.Shredded(await perform('shred', data)) }),
]);
const mailer = service(posts, [worker(posts.Send, { run: async (data) => posts.Sent(await perform('send', data)) })]);

beforeEach(async () => {
  [bed, deaths, calls, isDebugged] = [new SystemTestBed(), 0, [], false];
  await startProcess();
  front = await bed.start(office);
});
afterEach(() => (void current.kill(), bed.stop()));

async function startProcess() {
  current = new DyingProcess(bed, { isDebugged });
  running = [await current.start(printer, {}), await current.start(mailer, {})];
}

/** Lets time pass, and starts the next process a second after each death. */
async function supervise(ms: number, until = () => false) {
  for (const end = bed.clock.now() + ms; bed.clock.now() < end && !until();) {
    await bed.clock.sleep(1_000);
    if (current.isDead) await ((deaths += 1), startProcess());
  }
}

const start = (path: string, jobId: string) => bed.request(front, `POST ${path}`, { body: { jobId } });
const outcomeOf = async (path: string) => (await ending(bed, front, path))['outcome'];
const deadLetters = () =>
  [...bed.memory.tasks.queues.values()].flatMap(({ name, dead }) =>
    dead.map(({ reason }) => ({ queue: name, reason })),
  );
const untilSetAside = () => supervise(600_000, () => deadLetters().length > 0);
const redrive = (queue: string) => front.ports.tasks!.redrive(queue);
const killsAfter = (ms: number) => current.clock.sleep(ms).then(() => current.kill());

test('a command that kills its process is set aside, five beside it end, and only a redrive revives it', async () => {
  behave = (call) => (call === 'render huge' ? killsAfter(500) : current.clock.sleep(2_000));
  const beside = ['/jobs/a', '/jobs/b', '/jobs/c', '/mails/d', '/mails/e'];
  for (const path of [...beside, '/jobs/huge']) await start(path.replace(/\/\w+$/, ''), path.replace(/.*\//, ''));
  await untilSetAside();
  await supervise(90_000);
  expect(deaths).toBe(5);
  for (const path of beside) expect([path, await outcomeOf(path)]).toEqual([path, 'confirmed']);
  expect(deadLetters()).toEqual([
    { queue: 'prints.render', reason: expect.stringMatching(/^command-set-aside: .*:huge .*redrive/) },
  ]);
  expect(bed.logged.filter((line) => line.includes('"command-set-aside"'))).toHaveLength(1);

  await redrive('prints.render');
  await untilSetAside();
  expect([deaths, deadLetters().length]).toEqual([6, 1]);

  const handler = createServiceHandler(running[0]!, {
    clock: bed.clock,
    random: bed.random,
    logger: pino({ level: 'silent' }),
    metrics: new Registry(),
  });
  const body = { queue: 'prints.render', all: true, reason: 'by mistake' };
  await bed.request({ ...front, handler }, 'POST /dead-letters/prints/archive', { body });
  expect(deadLetters()).toEqual([]);
  await untilSetAside();
  expect([deaths, deadLetters().length]).toEqual([6, 1]);

  behave = () => undefined;
  await redrive('prints.render');
  expect([await outcomeOf('/jobs/huge'), deadLetters()]).toEqual(['confirmed', []]);
  await expectLedgerToHold(bed, office, printer, mailer);
});

test('the deaths of a rerun count for its command, and the compensation waits for the redrive', async () => {
  behave = (call) => (call === 'render huge' ? current.kill() : undefined);
  await start('/jobs', 'huge');
  await supervise(2_000);
  await bed.request(front, 'POST /jobs/huge/cancel');
  await untilSetAside();
  await supervise(90_000);
  expect([deaths, deadLetters().length, calls.includes('shred huge')]).toEqual([5, 1, false]);
  behave = () => undefined;
  await redrive(deadLetters()[0]!.queue);
  expect([await outcomeOf('/jobs/huge'), calls.slice(5)]).toEqual(['cancelled', ['render huge', 'shred huge']]);
  await supervise(40_000);
  await expectLedgerToHold(bed, office, printer, mailer);
});

test('a compensation that kills its process is set aside too', async () => {
  behave = (call) => (call === 'shred huge' ? current.kill() : undefined);
  await start('/jobs', 'huge');
  await supervise(2_000);
  await bed.request(front, 'POST /jobs/huge/cancel');
  await untilSetAside();
  await supervise(90_000);
  expect([deaths, deadLetters().map(({ queue }) => queue)]).toEqual([6, ['prints.shred']]);
  behave = () => undefined;
  await redrive('prints.shred');
  expect(await outcomeOf('/jobs/huge')).toBe('cancelled');
  await expectLedgerToHold(bed, office, printer, mailer);
});

test('a call that hangs neither keeps other work out for long, nor hides the command that kills', async () => {
  const hangs = new Promise(() => undefined);
  behave = (call) => (call === 'send stuck' ? hangs : call === 'render huge' ? killsAfter(500) : undefined);
  await start('/mails', 'stuck');
  await start('/jobs', 'huge');
  await untilSetAside();
  expect(deadLetters().map(({ queue }) => queue)).toEqual(['prints.render']);
  await start('/mails', 'well');
  await supervise(300_000, () => calls.includes('send well'));
  expect(await outcomeOf('/mails/well')).toBe('confirmed');
});

test('suspects hold up no other worker while they take their turns', async () => {
  behave = (call) => (call.startsWith('render') ? current.clock.sleep(25_000) : undefined);
  for (const jobId of 'abcd') await start('/jobs', jobId);
  for (const kills of [1, 2]) {
    await supervise(60_000, () => calls.length === 4 * kills);
    void current.kill();
  }
  await supervise(60_000, () => calls.length > 8);
  for (const jobId of 'efgh') {
    await start('/mails', jobId);
    await supervise(1_000);
    expect(calls).toContain(`send ${jobId}`);
    await supervise(15_000);
  }
  await supervise(120_000);
  expect([await outcomeOf('/jobs/d'), deadLetters()]).toEqual(['confirmed', []]);
  await expectLedgerToHold(bed, office, printer, mailer);
});

test('processes that end at a breakpoint in a call make no suspect of its command', async () => {
  isDebugged = true;
  behave = () => (deaths < 7 ? killsAfter(20_000) : undefined);
  await start('/mails', 'studied');
  await supervise(900_000, () => calls.length > 7);
  expect([deaths, deadLetters(), await outcomeOf('/mails/studied')]).toEqual([7, [], 'confirmed']);
  expect(bed.logged.filter((line) => line.includes('command-suspected'))).toEqual([]);
});

test('processes that are killed every 25 s set no slow command aside', async () => {
  behave = () => current.clock.sleep(28_000);
  await start('/mails', 'slow');
  for (let kills = 0; kills < 10; kills += 1) await supervise(25_000).then(() => void current.kill());
  await supervise(90_000);
  expect([deaths, deadLetters(), await outcomeOf('/mails/slow')]).toEqual([10, [], 'confirmed']);
  await expectLedgerToHold(bed, office, printer, mailer);
});

test('rollouts that abort a call which ignores its signal make no suspect of it', async () => {
  behave = () => current.clock.sleep(100_000);
  await start('/mails', 'slow');
  for (let rollouts = 0; rollouts < 6; rollouts += 1) {
    await supervise(60_000, () => calls.length > rollouts);
    await Promise.all(running.map((each) => each.finishCalls!(1_000).then(() => each.stop())));
    void current.kill();
    await startProcess();
  }
  await supervise(130_000);
  expect([await outcomeOf('/mails/slow'), deadLetters()]).toEqual(['confirmed', []]);
  expect(bed.logged.filter((line) => line.includes('command-suspected'))).toEqual([]);
  await expectLedgerToHold(bed, office, printer, mailer);
});
