import { expect, test } from '@jest/globals';
import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import * as fc from 'fast-check';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { bookings, status } from '../conformance/hotel.ts';
import { ViewTestBed } from '../conformance/test-bed.ts';
import { foldRecords } from '../fold/changes.ts';
import { Catalogues } from '../rebuild/catalogues.ts';
import { memoryViewStore } from '../store/memory/store.ts';
import { GenerationWriter } from './writer.ts';

const event = fc.record({
  stream: fc.constantFrom('a', 'b', 'c', 'd'),
  type: fc.constantFrom('Requested', 'Confirmed', 'Cancelled'),
  bookingId: fc.constantFrom('x', 'y'),
});

// `Confirmed` and `Cancelled` change nothing where there is no row, so no commit would show that a row was wrongly assumed absent.
test('writers that share rows fold as one writer would, whatever each remembers', async () => {
  const property = fc.property(fc.array(event, { maxLength: 25 }), async (events) => {
    const [bed, store] = [new ViewTestBed(new VirtualClock()), memoryViewStore()];
    await new Catalogues(store, status).change((is) => ({ ...is, live: 'first' }));
    const parts = { view: status, store, turns: new KeyedQueue(), onFolded: undefined };
    const partitions = [0, 1, 2, 3];
    const writers = await Promise.all(
      partitions.map(() => GenerationWriter.open(parts, { generation: 'first', isLive: true })),
    );
    const folded = [];
    for (const { stream, type, bookingId } of events) {
      await bed.emit(stream, bookings[type], { bookingId, guestId: stream, roomId: '1' });
      for (const [partition, writer] of writers.entries()) {
        const topic = 'tradewind.bookings';
        const records = await bed.log.read(topic, partition, writer.positionOf({ topic, partition }), 10);
        await writer.writeAll(records);
        folded.push(...records);
      }
    }
    const { rows } = await store.load('first', { keys: ['x', 'y'], streams: [] });
    expect(rows).toEqual(foldRecords(status.fold, folded).rows);
  });
  await fc.assert(property, { seed: 1, numRuns: 150 });
});
