import { expect, test } from '@jest/globals';
import { Scheduler } from '@tradewind/chassis/scheduler/scheduler.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { VirtualClock } from '../../../test/harness/virtual-clock.ts';
import { DurableLog } from '../memory/durable.ts';
import { memoryGroupStore } from '../memory/group-store.ts';
import { memoryLog } from '../memory/log.ts';
import { GroupMember } from './member.ts';
import type { GroupStore } from './store.ts';

/** Starts two members on two partitions. Each heartbeat first waits for `delay`. If they `canRest`, each has a rest of its own. */
async function startMembers({ canRest = false } = {}) {
  const [clock, durable, wakeup] = [new VirtualClock(), new DurableLog(), localWakeup()];
  await memoryLog({ clock, durable }).ensureTopics([{ name: 't', partitions: 2 }]);
  const direct = memoryGroupStore(durable, clock);
  const delay: (member: string) => Promise<void> = () => Promise.resolve();
  const bed = { clock, delay, acquired: 0 };
  const store: GroupStore = {
    ...direct,
    heartbeat: (membership, ttlMs) => bed.delay(membership.member).then(() => direct.heartbeat(membership, ttlMs)),
    acquire(...wanted) {
      bed.acquired += 1;
      return direct.acquire(...wanted);
    },
  };
  const runtime = { store, clock, wakeup, leaseMs: 6_000, pollMs: 1_000, lingerMs: 0 };
  const rests = canRest ? [new Scheduler(clock), new Scheduler(clock)] : [];
  const subscription = { group: 'g', topics: ['t'] };
  const members = ['a', 'b'].map(
    (id, at) => new GroupMember({ ...runtime, clock: rests[at]?.clock ?? clock }, id, subscription, async () => {}),
  );
  for (const member of members) await member.start('beginning');
  await clock.until(() => members.every((member) => member.assigned().length === 1));
  // The processes as a whole have work, and their groups have none.
  const running = [...members, ...rests.map((each) => each.watch([{ kinds: ['group'], find: async () => [[]] }]))];
  const stop = () => Promise.all(running.map((each) => each.stop()));
  return Object.assign(bed, { members, rests, acquired: 0, stop });
}

test('members keep their partitions while their database stands still for 9 s of each 10', async () => {
  const bed = await startMembers();
  const { clock } = bed;
  bed.delay = (member) => clock.sleep(Math.max(0, 9_000 - (clock.now() % 10_000)) + (member === 'a' ? 1 : 5));
  await clock.sleep(120_000);
  const { acquired } = bed;
  await bed.stop();
  expect(acquired).toBe(0);
});

test('a dead member is replaced although each heartbeat takes 2 s', async () => {
  const bed = await startMembers();
  const healed = Promise.withResolvers<void>();
  bed.delay = (member) => (member === 'a' ? bed.clock.sleep(2_000) : healed.promise);
  await bed.clock.sleep(20_000);
  const assigned = bed.members[0]?.assigned();
  healed.resolve();
  await bed.stop();
  expect(assigned).toHaveLength(2);
});

test('a member that alone finds work after a rest wakes the other, and takes nothing from it', async () => {
  const bed = await startMembers({ canRest: true });
  await bed.clock.sleep(20_000);
  bed.rests[0]?.wakeJob({ kind: 'group', name: 'g' });
  await bed.clock.sleep(20_000);
  const { acquired } = bed;
  // Both rest again, instead of waking each other for ever.
  let heartbeats = 0;
  bed.delay = async () => void (heartbeats += 1);
  await bed.clock.sleep(20_000);
  expect({ acquired, heartbeats }).toEqual({ acquired: 0, heartbeats: 0 });
  await bed.stop();
});
