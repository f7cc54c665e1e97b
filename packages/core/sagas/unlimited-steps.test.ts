import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { contract, get, id, post, saga, service, system, worker, z } from 'tradewind';
import { ending, expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { assembleSystem } from '../systems/system.ts';

const cake = z.object({ cakeId: id });
const counter = contract('counter', {});
const kitchen = contract('kitchen', { commands: { Bake: cake }, events: { Baked: cake } });
const MINUTE = 60_000;

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

function bakery({ step = {}, oven = {}, bakeMs = 0 }: { step?: object; oven?: object; bakeMs?: number } = {}) {
  const order = saga(counter, 'order', { input: cake, id: 'cakeId' }).step(kitchen.Bake, {
    done: kitchen.Baked,
    ...step,
    mayStay: true,
  });
  const bake = worker(kitchen.Bake, {
    ...oven,
    run: (data) => bed.clock.sleep(bakeMs).then(() => kitchen.Baked(data)),
  });
  const services = [service(kitchen, [bake]), service(counter, [post('/cakes', order), get('/cakes/{id}', order)])];
  const [baking, selling] = assembleSystem(system('bakery', { services }), services).services;
  return { baking: baking!, selling: selling! };
}

test.each([
  [{}, 'confirmed'],
  [{ timeout: '1m' }, 'cancelled'],
  [{ attempts: 18 }, 'cancelled'],
])('a step with %j is %s after four minutes without its service', async (step, outcome) => {
  const { baking, selling } = bakery({ step });
  await (await bed.start(baking)).stop();
  const pod = await bed.start(selling);
  await bed.request(pod, 'POST /cakes', { body: { cakeId: 'a' } });
  await bed.clock.sleep(4 * MINUTE);
  await bed.start(baking);
  expect(await ending(bed, pod, '/cakes/a', 2_000)).toMatchObject({ outcome });
  await expectLedgerToHold(bed, baking, selling);
});

test('an open saga that has used the last attempt of a limit goes on once its step has none', async () => {
  const limited = bakery({ step: { attempts: 3 } });
  await (await bed.start(limited.baking)).stop();
  const before = await bed.start(limited.selling);
  await bed.request(before, 'POST /cakes', { body: { cakeId: 'a' } });
  await bed.clock.sleep(25_000);
  expect((await bed.request(before, 'GET /sagas/order/a')).body).toMatchObject({ waits: [{ attempt: 3 }] });
  await before.stop();
  const { baking, selling } = bakery();
  const pod = await bed.start(selling);
  await bed.clock.sleep(10 * MINUTE);
  await bed.start(baking);
  expect(await ending(bed, pod, '/cakes/a', 2_000)).toMatchObject({ outcome: 'confirmed' });
  await expectLedgerToHold(bed, baking, selling);
});

test('a step without a limit is sent every five minutes in the end, and only its first resends are events', async () => {
  const { baking, selling } = bakery();
  await (await bed.start(baking)).stop();
  const sentAt: number[] = [];
  const pod = await bed.start(selling, {
    settings: { STEP_TIMEOUT_MS: 1_000 },
    ports: ({ tasks }) => ({
      tasks: { ...tasks!, publish: (all) => (sentAt.push(...all.map(() => bed.clock.now())), tasks!.publish(all)) },
    }),
  });
  await bed.request(pod, 'POST /cakes', { body: { cakeId: 'a' } });
  await bed.clock.sleep(20 * MINUTE);
  const waits = sentAt.slice(1).map((at, before) => Math.round((at - sentAt[before]!) / 1_000));
  expect(waits).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300]);
  expect(bed.stored('counter').filter(({ type }) => type.includes('resent'))).toHaveLength(5);
  expect((await bed.request(pod, 'GET /sagas/order/a')).body).toMatchObject({
    waits: [{ for: 'answer', attempt: 12 }],
  });
  await bed.start(baking);
  await expectLedgerToHold(bed, baking, selling);
});

test('sagas that wait their turn at a slow worker are all confirmed', async () => {
  const { baking, selling } = bakery({ oven: { limits: { atOnce: 1 } }, bakeMs: 8_000 });
  await bed.start(baking);
  const pod = await bed.start(selling);
  const ids = Array.from({ length: 20 }, (_, at) => `cake-${at}`);
  for (const cakeId of ids) await bed.request(pod, 'POST /cakes', { body: { cakeId } });
  const outcomes = [];
  for (const cakeId of ids) outcomes.push((await ending(bed, pod, `/cakes/${cakeId}`, 300_000)).outcome);
  expect(outcomes).toEqual(ids.map(() => 'confirmed'));
  await bed.clock.sleep(60_000);
  await expectLedgerToHold(bed, baking, selling);
});

test('people are told what sagas wait for, and how many have timed out', async () => {
  const { baking, selling } = bakery({ step: { timeout: '1m', attempts: 1 } });
  await (await bed.start(baking)).stop();
  let pod = await bed.start(selling);
  const [since, read] = [new Date(bed.clock.now()).toISOString(), () => bed.request(pod, 'GET /sagas/order?limit=0')];
  for (const cakeId of ['a', 'b']) await bed.request(pod, 'POST /cakes', { body: { cakeId } });
  await bed.clock.sleep(30_000);
  await bed.request(pod, 'POST /cakes', { body: { cakeId: 'c' } });
  expect((await read()).body).toMatchObject({
    waiting: [{ step: 'bake', for: 'answer', message: 'kitchen.Bake', sagas: 3, since }],
    timedOut: [],
  });
  await bed.clock.sleep(30_500);
  expect(await pod.metrics.metrics()).toContain('sagas_timed_out_total{saga="order",step="bake",waits_for="answer"} 2');
  expect(bed.warnings).toContain('the saga order a has timed out, and is cancelled (bake: no answer to one attempt)');
  await pod.stop();
  pod = await bed.start(selling);
  await bed.clock.sleep(32_000);
  expect((await read()).body).toMatchObject({ waiting: [], timedOut: [{ step: 'bake', for: 'answer', sagas: 3 }] });
  await bed.start(baking);
  await expectLedgerToHold(bed, baking, selling);
});
