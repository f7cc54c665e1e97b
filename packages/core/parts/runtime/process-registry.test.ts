import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { TypedLevels } from '@tradewind/event-store/levels/typed.ts';
import { memoryEventStore } from '@tradewind/event-store/memory/store.ts';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { ProcessRegistry, type Entries } from './process-registry.ts';

const levels = new TypedLevels<Entries<{ name: string }>>('slowCalls', {});

function setUp() {
  const clock = new VirtualClock();
  const store = memoryEventStore({ topic: 'test', name: 'test', clock });
  let seed = 0;
  const open = ({ skewMs = 0, graceMs = 0 } = {}) => {
    const own = {
      now: () => clock.now() + skewMs,
      elapsed: () => clock.elapsed(),
      sleep: clock.sleep.bind(clock),
      after: clock.after.bind(clock),
    };
    const registry = new ProcessRegistry(store, { clock: own, random: seededRandom((seed += 1)) }, { levels, graceMs });
    return { registry, sees: async () => Object.values((await registry.read()).others).map(({ name }) => name) };
  };
  return { clock, store, open };
}

test.each([0, 3_600_000, -3_600_000])(
  'a process whose clock is off by %d ms lives for 15 s after its heartbeat',
  async (skewMs) => {
    const { clock, open } = setUp();
    const [one, other] = [open({ skewMs }), open({ skewMs: -skewMs })];
    await one.registry.announce({ name: 'one' });
    await clock.sleep(14_999);
    expect([await one.sees(), await other.sees()]).toEqual([[], ['one']]);
    await clock.sleep(1);
    expect(await other.sees()).toEqual([]);
  },
);

test('after a gap in the reads, as in an outage, the others get the time of grace to renew their entries', async () => {
  const { clock, open } = setUp();
  const [one, other] = [open(), open({ graceMs: 5_000 })];
  await one.registry.announce({ name: 'one' });
  await other.sees();
  await clock.sleep(60_000);
  const seen = [];
  for (; seen.length < 4; await clock.sleep(2_000)) seen.push((await other.sees()).length);
  expect(seen).toEqual([1, 1, 1, 0]);
});

test('the entries of release 0.8.0 count as dead, and the next write drops them', async () => {
  const { clock, store, open } = setUp();
  await store.append([], {
    levels: [{ name: levels.nameOf(), expected: 0, data: [{ process: 'p', at: clock.now() }] }],
  });
  const { registry } = open();
  expect(await registry.announce({ name: 'one' })).toEqual({});
  expect(Object.keys((await levels.read(store)).data)).toEqual([registry.id]);
});
