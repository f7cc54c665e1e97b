import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { aggregate, contract, id, Refusal, service, z } from 'tradewind';
import { expectLedgerToHold } from '../../../test/harness/endings.ts';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { commandTask } from '../commands/runtime/command-task.ts';
import { BatchingQueue } from '../commands/runtime/shared-commits/batching-queue.ts';
import type { ServicePorts } from '../services/runtime/service-ports.ts';

const sale = z.object({ showId: id, buyer: id });
const shows = contract('shows', { commands: { Sell: sale }, events: { Sold: sale.extend({ seat: z.int() }) } });

let bed: SystemTestBed;
beforeEach(() => void (bed = new SystemTestBed()));
afterEach(() => bed.stop());

/** Sends a command for each buyer to a show with ten seats, whose commits take time. */
async function sell(buyers: string[], { replicas = 1, failsOn = '' } = {}) {
  let [commits, failures] = [0, 0];
  const show = aggregate(shows, 'show', {
    id: 'showId',
    initial: 0,
    decide: {
      Sell(sold, seat) {
        if (sold.buyer === failsOn && (failures += 1) <= 3) throw new Error('a bug');
        if (seat === 10) throw new Refusal('sold-out', 'No seat is left.');
        return shows.Sold({ ...sold, seat });
      },
    },
    evolve: { Sold: (seat) => seat + 1 },
  });
  const declared = service(shows, [show]);
  const ports = ({ store }: ServicePorts) => {
    const append: EventStore['append'] = (...args) => (
      (commits += 1),
      bed.clock.sleep(5).then(() => store!.append(...args))
    );
    return { store: { ...store!, append } };
  };
  const [first] = await Promise.all(Array.from({ length: replicas }, () => bed.start(declared, { ports })));
  const toTask = (buyer: string) => {
    const lineage = {
      id: buyer,
      correlationid: buyer,
      causationid: buyer,
      authtype: 'app_user',
      authid: buyer,
    } as const;
    return commandTask({ contract: shows, runtime: bed as never }, shows.Sell, { showId: 's', buyer }, lineage);
  };
  await first!.ports.tasks!.publish(buyers.map(toTask));
  await expectLedgerToHold(bed, declared);
  const events = bed.stored('shows');
  expect(events.map(({ authid }) => authid)).toEqual(events.map(({ causationid }) => causationid));
  const sold = events.filter(({ subject }) => subject === 'show-s').map(({ data }) => Object(data));
  expect(sold.map(({ seat }) => seat)).toEqual(sold.map((_, at) => at));
  return { sold: sold.map(({ buyer }) => buyer).join(''), answers: events.length, commits };
}

test('waiting commands are decided in their order, each for its own principal, and share commits', async () => {
  const { commits, ...result } = await sell([...'abcdefghijklmnop']);
  expect(result).toEqual({ sold: 'abcdefghij', answers: 16 });
  expect(commits).toBeLessThanOrEqual(2);
});

test('a repeat in a batch has no effect, and a command that throws holds up no other', async () => {
  expect(await sell([...'abcbdeaf'], { failsOn: 'd' })).toMatchObject({ sold: 'abcefd', answers: 8 });
});

test('two processes sell each seat once', async () => {
  const { sold, answers } = await sell([...'abcdefghijklmnopqrstuvwxyz'.repeat(2)], { replicas: 2 });
  expect([new Set(sold).size, sold.length, answers]).toEqual([10, 10, 52]);
});

test('no item overtakes other work of its key, and after a failed batch each is handled alone', async () => {
  const [turns, done] = [new BatchingQueue<string>(), [] as string[]];
  const together = async (items: string[]) =>
    items.includes('x') ? Promise.reject(new Error()) : (done.push(items.join('')), items.length);
  const add = (item: string) => turns.runBatched('k', item, { alone: async () => done.push(item), together });
  await Promise.all([
    add('a'),
    add('b'),
    turns.run(['k'], async () => done.push('undo')),
    add('x'),
    add('y'),
    add('z'),
  ]);
  expect(done).toEqual(['ab', 'undo', 'x', 'y', 'z']);
});
