import { expect, test } from '@jest/globals';
import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { service } from '@tradewind/core/services/service.ts';
import { assembleSystem, system } from '@tradewind/core/systems/system.ts';
import { workload } from '@tradewind/core/systems/workload.ts';
import { view } from '@tradewind/core/views/view.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { toSimulated, type SimulatedSystem } from '../simulated-system.ts';
import { releaseScenario } from './scenario.ts';

const sale = z.object({ buyer: z.string(), cents: z.int(), tax: z.int() });
const till = contract('till', { commands: { Sell: sale }, events: { Sold: sale } });

type Sale = z.output<typeof sale>;
const net = (_: unknown, { cents }: Sale) => ({ owed: cents });
const gross = (_: unknown, { cents, tax }: Sale) => ({ owed: cents + tax });
const owed = z.object({ owed: z.int() });

function shop({ name = 'account', Sold = net, row = owed, version = 1, settings = {} } = {}): SimulatedSystem {
  const accounts = aggregate(till, name, { id: 'buyer', initial: {}, decide: { Sell: till.Sold }, evolve: {} });
  const debts = view('debts', { from: [till], row, key: 'buyer', version, on: { Sold } });
  const services = [service(till, [accounts, debts, post('/sales', till.Sell)])];
  const visits = workload({
    count: 1,
    settings,
    visits: { buyer: ({ id, post: send }) => send('/sales', { buyer: id, cents: 100, tax: 20 }) },
  });
  return toSimulated(assembleSystem(system('shop', { services }), services), visits);
}

/** Plays a sale, and an upgrade after it. */
async function upgrade(old: SimulatedSystem, next: SimulatedSystem) {
  const scenario = releaseScenario({ old, new: next }, { order: [], rollsBack: false });
  const drawn = scenario.createPlan(1);
  const { breaches } = await scenario.run({
    ...drawn,
    steps: drawn.steps.map((step) => ({ ...step, at: 0 })),
    faults: [],
    release: { upgrades: (drawn.release?.upgrades ?? []).map(({ replica }) => ({ replica, afterMs: 1_000 })) },
  });
  return breaches;
}

test.each([
  ['a renamed aggregate', { name: 'ledger' }, /^it does not start: .*in till, .*formerly: 'account'/],
  ['a row with a new field', { row: owed.extend({ paid: z.int() }) }, /stored rows of the view debts .*version: 2/],
  ['a changed handler of a view', { Sold: gross }, /its handler for till.Sold has changed/],
])('a release with %s is refused, with the text of a real start', async (_, change, refusal) => {
  expect(await upgrade(shop(), shop(change))).toEqual([
    {
      invariant: 'the-release-rolls-out',
      subject: expect.stringMatching(/^the new version of .*till$/),
      detail: expect.stringMatching(refusal),
    },
  ]);
});

test('a release that has the cure starts', async () => {
  expect(await upgrade(shop(), shop({ Sold: gross, version: 2 }))).toEqual([]);
});

test('ON_ORPHANED_DATA=serve lets a refused release start', async () => {
  const breaches = await upgrade(shop(), shop({ name: 'ledger', settings: { ON_ORPHANED_DATA: 'serve' } }));
  expect(breaches.map(({ invariant }) => invariant)).not.toContain('the-release-rolls-out');
});
