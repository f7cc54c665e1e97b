import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { readServiceReport } from '@tradewind/chassis/service-report.ts';
import { hasChanges, type BacklogStep } from '@tradewind/event-store/backlog.ts';
import { storeErrors } from '@tradewind/event-store/port.ts';
import { contract, get, id, post, RetryAfter, saga, service, worker, z } from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed, type Replica } from '../../../test/harness/system-test-bed.ts';
import type { Limits } from './limits.ts';
import type { Retries } from './retries.ts';

const mail = z.object({ mailId: id, tenant: id });
type Mail = z.infer<typeof mail>;
const mails = contract('mails', { commands: { Send: mail, Recall: mail }, events: { Sent: mail, Recalled: mail } });

type Call = Mail & { at: number; until: number };

let bed: SystemTestBed;
let calls: Call[];

beforeEach(() => void ((bed = new SystemTestBed()), (calls = [])));
afterEach(() => bed.stop());

interface Options {
  limits?: Limits<Mail>;
  retries?: Retries;
  takesMs?: number;
  /** Returns the error of the nth call, counted from 1. */
  fails?(nth: number): Error | undefined;
  /** The worker that gets these options. The other returns at once. */
  of?: 'Send' | 'Recall';
}

/** The saga sends its command again every few seconds, so copies of each command that waits keep coming. */
function mailer({ takesMs = 0, fails, of = 'Send', ...options }: Options, timeout: '2s' | '1d' = '2s') {
  const act = async (data: Mail) => {
    const call = { ...data, at: bed.clock.now(), until: Infinity };
    const error = fails?.(calls.length + 1);
    calls.push(call);
    await bed.clock.sleep(takesMs);
    call.until = bed.clock.now();
    if (error) throw error;
  };
  const handle = (name: 'Send' | 'Recall', answer: typeof mails.Sent | typeof mails.Recalled) =>
    name === of
      ? worker(mails[name], { ...options, run: (data) => act(data).then(() => answer(data)) })
      : worker(mails[name], { run: (data) => answer(data) });
  const mailing = saga(mails, 'mailing', { input: mail, id: 'mailId' })
    .step(mails.Send, { done: mails.Sent, timeout, attempts: Infinity })
    .undo(mails.Recall, { done: mails.Recalled, timeout })
    .wait('5s');
  const routes = [post('/mails', mailing), post('/mails/{id}/cancel', mailing.cancel), get('/mails/{id}', mailing)];
  return service(mails, [handle('Send', mails.Sent), handle('Recall', mails.Recalled), ...routes]);
}

async function send(to: Replica, tenant: string, count = 1): Promise<void> {
  for (let n = 0; n < count; n += 1)
    await bed.request(to, 'POST /mails', { body: { mailId: `${tenant}${n}`, tenant } });
}

/** Starts a process whose steps of its backlogs go through `around`. */
const startWith = (
  declared: ReturnType<typeof mailer>,
  around: <T>(call: () => Promise<T>, step: BacklogStep) => Promise<T>,
) =>
  bed.start(declared, {
    ports: ({ store }) => ({
      store: { ...store!, stepBacklog: (queue, step) => around(() => store!.stepBacklog(queue, step), step) },
    }),
  });

const of = (tenant: string) => calls.filter((call) => call.tenant === tenant);
const most = (among: Call[], overlaps: (earlier: Call, at: number) => boolean) =>
  Math.max(...among.map(({ at }) => among.filter((other) => other.at <= at && overlaps(other, at)).length));
const mostAtOnce = (among = calls) => most(among, ({ until }, at) => until > at);
const mostPerSecond = (among = calls) => most(among, (earlier, at) => at - earlier.at < 1_000);
const gaps = () => calls.slice(1).map(({ at }, n) => at - calls[n]!.until);
const untilCalls = (count: number, ms = 300_000) =>
  bed.clock.until(() => calls.filter(({ until }) => until < Infinity).length >= count, ms);
const deadLetters = ({ ports }: Replica) => ports.tasks!.deadLetters('mails.send', 10);

test.each([
  ['atOnce', mostAtOnce, 500, 6_000],
  ['perSecond', mostPerSecond, 0, 12_000],
] as const)('three processes use %s fully, and never exceed it', async (bound, measure, takesMs, withinMs) => {
  const declared = mailer({ limits: { [bound]: 5, each: { by: 'tenant', [bound]: 3 } }, takesMs });
  const replicas = [await bed.start(declared), await bed.start(declared), await bed.start(declared)];
  await Promise.all(['a', 'b'].map((tenant, n) => send(replicas[n]!, tenant, 12 * (n + 1))));
  await untilCalls(36, withinMs);
  expect([measure(), Math.max(...['a', 'b'].map((tenant) => measure(of(tenant))))]).toEqual([5, 3]);
  await bed.clock.sleep(15_000);
  expect(calls).toHaveLength(36);
  await expectLedgerToHold(bed, declared);
});

test.each([
  ['its own limit', { each: { by: 'tenant', atOnce: 1 } }],
  ['the limit of all', { atOnce: 1, each: { by: ({ tenant }: Mail) => tenant } }],
] as const)('a key that waits for %s starves no other, and uses up no attempt', async (_, limits) => {
  const declared = mailer({ limits, retries: { attempts: 1 }, takesMs: 200 }, '1d');
  const [replica] = [await bed.start(declared), await bed.start(declared)];
  await send(replica, 'busy', 70);
  await untilCalls(1);
  const sentAt = bed.clock.now();
  const { ready } = await replica.ports.store!.stepBacklog('mails.send', { want: 1 });
  expect(ready.map(({ key }) => key)).toEqual([expect.not.stringContaining('busy')]);
  await send(replica, 'quiet');
  await untilCalls(71, 20_000);
  expect(of('quiet')[0]!.at - sentAt).toBeLessThan(1_000);
  expect([mostAtOnce(of('busy')), await deadLetters(replica)]).toEqual([1, []]);
});

test('a long call keeps its slot, and a process that falls silent loses it after 15 s', async () => {
  let isCutOff = false;
  const declared = mailer({ limits: { atOnce: 1 }, takesMs: 60_000 }, '1d');
  const first = await startWith(declared, (call) =>
    isCutOff ? Promise.reject(storeErrors.error('store-unavailable')) : call(),
  );
  await send(first, 'a');
  await bed.clock.until(() => calls.length === 1);
  await bed.start(declared);
  await send(first, 'b', 30);
  await bed.clock.sleep(25_000);
  expect(calls).toHaveLength(1);
  isCutOff = true;
  await bed.clock.sleep(12_500);
  expect(calls).toHaveLength(1);
  await bed.clock.sleep(3_000);
  expect(calls).toHaveLength(2);
});

test('a process that stops gives its slots back, and an idle one writes nothing', async () => {
  let statements = 0;
  const declared = mailer({ limits: { perSecond: 2 } }, '1d');
  const first = await bed.start(declared);
  await send(first, 'a', 6);
  await untilCalls(2);
  await first.stop();
  await startWith(declared, (call, step) => ((statements += Number(hasChanges(step))), call()));
  await untilCalls(6, 3_000);
  await bed.clock.sleep(1_100);
  const busy = statements;
  await bed.clock.sleep(20_000);
  expect([mostPerSecond(), busy > 0, statements]).toEqual([2, true, busy]);
});

test('a command that is cancelled while it waits for a limit never runs, and a resent one is not overdue', async () => {
  const declared = mailer({ limits: { atOnce: 1 }, takesMs: 3_000 });
  const replica = await bed.start(declared);
  await send(replica, 'a', 3);
  await bed.clock.sleep(1_000);
  await bed.request(replica, 'POST /mails/a1/cancel');
  expect(await ending(bed, replica, '/mails/a1', 1_000)).toMatchObject({ status: 'ended', outcome: 'cancelled' });
  await bed.clock.sleep(1_500);
  expect((await readServiceReport(replica.metrics, [])).overdue).toEqual([]);
  await ending(bed, replica, '/mails/a2');
  expect([calls.map(({ mailId }) => mailId), bed.happened('mails')]).toEqual([
    ['a0', 'a2'],
    ['sent', 'sent'],
  ]);
});

test('declared retries wait as declared, end in a dead letter, and begin anew after a redrive', async () => {
  const fails = (nth: number) => (nth <= 12 ? new Error('the office is shut') : undefined);
  const replica = await bed.start(mailer({ retries: { attempts: 11, wait: '1s', maxWait: '4s' }, fails }, '1d'));
  await send(replica, 'a');
  await untilCalls(11);
  await bed.clock.sleep(10_000);
  const longest = [1_000, 2_000, ...Array<number>(8).fill(4_000)];
  expect(gaps().map((ms, n) => ms >= longest[n]! / 2 && ms <= longest[n]! + 50)).toEqual(longest.map(() => true));
  expect(await deadLetters(replica)).toMatchObject([{ reason: 'attempt 11 of 11 failed: the office is shut' }]);
  await replica.ports.tasks!.redrive('mails.send');
  expect(await ending(bed, replica, '/mails/a0')).toMatchObject({ outcome: 'confirmed' });
});

test.each<['Send' | 'Recall', () => string]>([
  ['Send', () => '30s'],
  ['Send', () => '30'],
  ['Send', () => new Date(bed.clock.now() + 31_000).toUTCString()],
  ['Send', () => String(Math.ceil(bed.clock.now() / 1_000) + 30)],
  ['Send', () => String(Math.ceil(bed.clock.now()) + 30_000)],
  ['Recall', () => '30s'],
])('RetryAfter of %s holds for each copy of the command, and uses up no attempt (%#)', async (name, wait) => {
  const fails = (nth: number) => (nth <= 2 ? new RetryAfter(wait()) : undefined);
  const declared = mailer({ of: name, retries: { attempts: 1 }, fails });
  const [replica] = [await bed.start(declared), await bed.start(declared)];
  await send(replica, 'a');
  await bed.clock.sleep(1_000);
  if (name === 'Recall') await bed.request(replica, 'POST /mails/a0/cancel');
  expect(await ending(bed, replica, '/mails/a0', 90_000)).toMatchObject({ status: 'ended' });
  expect(gaps().map((ms) => ms >= 30_000 && ms < 31_500)).toEqual([true, true]);
});

test('RetryAfter uses up no attempt, and one without a readable wait is an ordinary failure', async () => {
  const fails = (nth: number) => new RetryAfter(nth === 1 ? '5s' : null);
  const replica = await bed.start(mailer({ fails, retries: { attempts: 8 } }, '1d'));
  await send(replica, 'a');
  await bed.clock.until(async () => (await deadLetters(replica)).length > 0, 120_000);
  expect([calls.length, Math.round(gaps()[0]! / 1_000)]).toEqual([9, 5]);
});

test.each<[Options, string]>([
  [{ limits: {} }, 'need atOnce or perSecond'],
  [{ limits: { perSecond: 0.5 } }, 'whole numbers'],
  [{ limits: { each: { by: 'tenant', atOnce: 0 } } }, 'whole numbers'],
  [{ retries: { attempts: 0 } }, 'a whole number from 1 on'],
  [{ retries: { wait: '1m', maxWait: '1s' } }, 'a wait up to maxWait'],
  [{ retries: { wait: '2d' } }, 'up to 1d'],
])('%j is refused', (options, message) => {
  expect(() => mailer(options)).toThrow(message);
});
