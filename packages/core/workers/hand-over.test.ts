import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { storeErrors, type EventStore } from '@tradewind/event-store/port.ts';
import { contract, id, personal, post, saga, service, worker, z } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { SharedCommits } from '../commands/runtime/shared-commits/shared-commits.ts';
import type { ServicePorts } from '../services/runtime/service-ports.ts';

const letter = z.object({ letterId: id, name: personal(z.string(), { subject: 'letterId' }) });
const office = contract('office', { commands: { Send: letter }, events: { Sent: letter } });

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

const ANSWER = { taken: true, authtype: 'system' };
const answer = () => bed.stored('office').findLast(({ type }) => type.includes('.sent.'));

interface Options {
  step?: { attempts?: number; timeout?: '1h' };
  work?(call: number): unknown;
  afterCommit?(commit: number): void;
}

/** Starts a pod whose saga has a step for its own worker. */
async function startPod({ step, work, afterCommit }: Options = {}) {
  const seen = { names: [] as string[], queued: [] as object[], commits: 0 };
  let isWarm = false;
  const mailing = saga(office, 'mailing', { input: letter, id: 'letterId' }).step(office.Send, {
    done: office.Sent,
    ...step,
    mayStay: true,
  });
  const sender = worker(office.Send, {
    async run(data) {
      const call = seen.names.push(data.name);
      if (isWarm) await work?.(call);
      return office.Sent(data);
    },
  });
  const declared = service(office, [sender, post('/letters', mailing)]);
  const ports = ({ store }: ServicePorts) => {
    const append: EventStore['append'] = async (writes, effects) => {
      const versions = await store!.append(writes, effects);
      seen.queued.push(...(effects?.tasks ?? []));
      if (writes.length > 0) seen.commits += 1;
      if (writes.length > 0 && isWarm) afterCommit?.(seen.commits);
      return versions;
    };
    return { store: { ...store!, append }, sharedCommits: new SharedCommits(bed.clock, {}, 'service') };
  };
  const start = () => bed.start(declared, { ports, settings: { PREFETCH: 2 } });
  const pod = await start();
  const send = (letterId = 'a') => bed.request(pod, 'POST /letters', { body: { letterId, name: 'Ada Lovelace' } });
  // The first command goes through the queue, and shows that the worker is quick.
  await send('first');
  await bed.clock.sleep(1_000);
  expect(seen.queued).toHaveLength(1);
  Object.assign(seen, { names: [], queued: [], commits: 0 });
  isWarm = true;
  return { seen, send, pod, start, settle: () => expectLedgerToHold(bed, declared) };
}

test("a step for the service's own worker takes two commits and no queue", async () => {
  const { seen, send, settle } = await startPod();
  await send();
  await settle();
  expect(seen).toEqual({ names: ['Ada Lovelace'], queued: [], commits: 2 });
  expect(answer()).toMatchObject(ANSWER);
});

test.each([{ attempts: 1 }, { timeout: '1h' as const }])(
  'a step with %j is not sent again soon, so its command is queued',
  async (step) => {
    const { seen, send, settle } = await startPod({ step });
    await send();
    await settle();
    expect([seen.queued.length, seen.names.length]).toEqual([1, 1]);
    expect(answer()).toMatchObject(ANSWER);
  },
);

test('a handed-over command that fails waits in its backlog, sealed', async () => {
  const { seen, send, settle } = await startPod({ work: (call) => call === 1 && Promise.reject(new Error('jammed')) });
  await send();
  await bed.clock.sleep(50);
  const rows = [...bed.memory.of('office').store.backlogs.get('office.send')!.rows.values()];
  expect(rows).toHaveLength(1);
  expect(JSON.stringify(rows)).not.toMatch(/Lovelace|isHandedOver/);
  await settle();
  expect([seen.queued.length, seen.names.length]).toEqual([0, 2]);
});

test("a handed-over command that is lost with its commit's answer is sent again by its saga", async () => {
  const afterCommit = (commit: number) => {
    if (commit === 1) throw storeErrors.error('store-unavailable');
  };
  const { seen, send, settle } = await startPod({ afterCommit });
  await send();
  await bed.clock.sleep(5_000);
  expect(seen.names).toEqual([]);
  await bed.clock.sleep(6_000);
  await settle();
  expect(bed.happened('office')).toEqual(['sent', 'sent']);
});

test('kept and queued commands share PREFETCH, and a stop leaves none to a timer', async () => {
  const running = { now: 0, most: 0 };
  const work = async () => {
    running.most = Math.max(running.most, (running.now += 1));
    await bed.clock.sleep(500);
    running.now -= 1;
  };
  const { seen, send, settle, pod, start } = await startPod({ work });
  await Promise.all([...'abcdef'].map((each) => send(each)));
  await pod.stop();
  await start();
  await settle();
  expect([running.most, seen.names.length, seen.queued.length]).toEqual([2, 6, 4]);
});

test('a pod that is full of handed-over commands gives queued ones back, so that its stop begins none', async () => {
  const { seen, send, settle, start, pod } = await startPod({ work: (call) => call <= 2 && bed.clock.sleep(8_000) });
  for (const each of 'abcd') await Promise.all([send(each), bed.clock.sleep(200)]);
  await pod.stop();
  expect(seen.names).toHaveLength(2);
  await start();
  await settle();
  expect(seen.names).toHaveLength(4);
});

test('a command that was given back many times begins as soon as a slot is free', async () => {
  const { seen, send, settle } = await startPod({ work: (call) => call <= 2 && bed.clock.sleep(8_000) });
  await Promise.all([...[...'abcdef'].map((each) => send(each)), bed.clock.sleep(8_500)]);
  expect(seen.names).toHaveLength(6);
  await settle();
  expect(seen.names).toHaveLength(6);
});

test('after a slow call, a worker gets its commands from the queue', async () => {
  const { seen, send, settle } = await startPod({ work: () => bed.clock.sleep(2_000) });
  for (const each of 'abc') await Promise.all([send(each), bed.clock.sleep(3_000)]);
  await settle();
  expect([seen.names.length, seen.queued.length]).toEqual([3, 2]);
});
