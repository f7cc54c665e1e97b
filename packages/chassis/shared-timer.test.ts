import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { SharedTimer } from './shared-timer.ts';

test('each alarm rings once, when it is due, unless it is cancelled before', async () => {
  const alarm = fc.record({ setAt: fc.nat(300), lasts: fc.nat(300), cancelledAfter: fc.option(fc.nat(400)) });
  await fc.assert(
    fc.property(fc.array(alarm, { maxLength: 20 }), async (alarms) => {
      const clock = new VirtualClock();
      const timer = new SharedTimer(clock);
      const begun = clock.elapsed();
      const rung = alarms.map((): number[] => []);
      for (const [nth, { setAt, lasts, cancelledAfter }] of alarms.entries())
        clock.after(setAt, () => {
          const one = { dueAt: clock.elapsed() + lasts, ring: () => rung[nth]?.push(clock.elapsed() - begun) };
          timer.set(one);
          if (cancelledAfter === null) return;
          clock.after(cancelledAfter, () => expect(timer.cancel(one)).toBe(rung[nth]?.length === 0));
        });
      await clock.sleep(1_000);
      for (const [nth, { setAt, lasts, cancelledAfter }] of alarms.entries()) {
        const due = setAt + lasts;
        if (cancelledAfter === null || cancelledAfter > lasts) expect(rung[nth]).toEqual([due]);
        else if (cancelledAfter < lasts) expect(rung[nth]).toEqual([]);
      }
    }),
    { seed: 1, numRuns: 60 },
  );
});
