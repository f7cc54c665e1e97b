import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { SubjectErased } from '@tradewind/core/privacy/erasure-journal.ts';
import type { Story } from '@tradewind/simulation/given/story.ts';
import { BEGINNING } from '@tradewind/simulation/given/time.ts';
import { eachOnce, otherOrders, toDelivery, withRepeats, type Delivery } from './deliveries.ts';
import type { ScratchTables } from './scratch-tables.ts';

const ROWS_SHOWN = 5;

export function toErasure(subject: string, id: string): Delivery {
  return toDelivery(SubjectErased, { subject, by: 'test', at: new Date(BEGINNING).toISOString() }, { id });
}

/**
 * Checks what every projection must keep to: its rows depend neither on repeats nor on the order of unrelated events,
 * and an erasure leaves the rows that a rebuild without the person's values gives.
 */
export async function checkSoundness(tables: ScratchTables, log: Delivery[], story: Story): Promise<void> {
  const [events, random] = [eachOnce(log), seededRandom(log.length)];
  const rowsAfter = (deliveries: Delivery[]) => tables.refill(deliveries).then(() => tables.dump());
  const compare = (fault: string, expected: string[], actual: string[]) => {
    if (expected.join() !== actual.join())
      story.mismatch(fault, surplusOf(expected, actual), surplusOf(actual, expected));
  };
  const rows = await rowsAfter(events);
  compare(
    'has other rows when it folds the same events again, with repeats',
    rows,
    await rowsAfter(withRepeats(log, random)),
  );
  for (const order of otherOrders(events, random)) {
    const fault = 'depends on the order of events of different streams, which may come in any order';
    compare(
      fault,
      rows,
      await rowsAfter(order).catch((error: unknown) => story.with('fails', [errorMessage(error)]).fail(fault)),
    );
  }
  const effects = events.map(({ envelope }) => tables.folding.effects.of(envelope));
  const people = new Set(effects.flatMap((each) => (each.type === 'event' ? each.subjects : [])));
  const erasing = [...events, ...[...people].map((subject) => toErasure(subject, `erasure of ${subject}`))];
  if (people.size === 0) return;
  // The projection remembers the erasures of the first fold, so its handlers get only placeholders in the second.
  const [erased, rebuilt] = [await rowsAfter(erasing), await rowsAfter(erasing)];
  compare('keeps personal data after an erasure: cover it in "erase"', rebuilt, erased);
}

/** Returns the first of those lines that `these` have more often than `those`. */
function surplusOf(these: string[], those: string[]): string[] {
  const unmatched = Map.groupBy(those, (line) => line);
  return these.filter((line) => unmatched.get(line)?.pop() === undefined).slice(0, ROWS_SHOWN);
}
