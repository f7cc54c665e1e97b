import { afterEach, expect, test } from '@jest/globals';
import { check } from '@tradewind/upkeep/ledger/check.ts';
import { memorySources } from '@tradewind/upkeep/ledger/memory/sources.ts';
import { aggregate, contract, id, post, saga, service, system, z } from 'tradewind';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { assembleSystem } from '../systems/system.ts';

const bed = new SystemTestBed();
afterEach(() => bed.stop());

test("the ledger finds the saga that a tenant's event has started, and does not go on waiting for it", async () => {
  const item = z.object({ itemId: id });
  const depot = contract('depot', { commands: { Store: item }, events: { Stored: item } });
  const parts = [
    aggregate(depot, 'item', { id: 'itemId', initial: 0, decide: { Store: depot.Stored }, evolve: {} }),
    saga(depot, 'resting', { input: item, id: 'itemId' })
      .startOn(depot.Stored, (data) => data)
      .wait('1s'),
    post('/items', depot.Store),
  ];
  const declared = service(depot, parts, { tenants: true });
  const { handler } = await bed.start(declared);
  const headers = {
    'x-caller': 'operator:olga;tenant=north',
    'idempotency-key': 'k',
    'content-type': 'application/json',
  };
  await handler({ method: 'POST', path: '/items', headers, body: Buffer.from('{"itemId":"a"}') });
  await bed.clock.sleep(5_000);
  const whole = assembleSystem(system('tested', { platformRole: 'platform', services: [declared], tenants: true }), [
    declared,
  ]);
  const { invariants } = await check(whole, memorySources(whole, bed.memory, bed.clock), { now: bed.clock.now() });
  expect(invariants.find(({ name }) => name === 'every-saga-ends')).toMatchObject({ judged: 1, inFlight: 0 });
});
