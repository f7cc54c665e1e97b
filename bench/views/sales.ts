import { KeyedQueue } from '@tradewind/chassis/keyed-queue.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { ViewTestBed } from '@tradewind/core/views/conformance/test-bed.ts';
import { GenerationWriter } from '@tradewind/core/views/consumer/writer.ts';
import { BATCH_SIZE } from '@tradewind/core/views/running-view.ts';
import { openPostgresViewStore } from '@tradewind/core/views/store/postgres/store.ts';
import { view } from '@tradewind/core/views/view.ts';
import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';

export const [HALLS, WORDS, MAX_CENTS, SALES_OF_A_BUYER] = [50, 1_000, 100_000, 100];

const sale = z.object({ saleId: z.string(), buyerId: z.string(), hall: z.int(), title: z.string(), cents: z.int() });
const till = contract('till', { events: { Sold: sale } });
const sales = view('sales', {
  from: [till],
  row: sale,
  key: 'saleId',
  by: ['buyerId'],
  sort: ['cents'],
  search: ['title'],
  totals: { perHall: { by: ['hall'], sum: ['cents'] }, perBuyer: { by: ['buyerId'], sum: ['cents'] } },
  on: { Sold: (_, sold) => sold },
});

export type Sales = Awaited<ReturnType<typeof openSales>>;

/** No word is the beginning of another. */
export const wordOf = (index: number) => `word${String(index).padStart(3, '0')}`;

/** Folds `rows` sales into a view in an empty database, as its consumer does, and returns the view's reader. */
export async function openSales(url: string, rows: number) {
  const store = await openPostgresViewStore({ url });
  const bed = new ViewTestBed(systemClock);
  const { reader } = await bed.startReader(sales, () => store);
  const [{ live: generation = '' } = {}] = await store.catalogues(sales.storedAs);
  const parts = { view: sales, store, turns: new KeyedQueue(), onFolded: undefined };
  const writer = await GenerationWriter.open(parts, { generation, isLive: true });
  const random = seededRandom(1);
  const below = (limit: number) => Math.floor(random.next() * limit);
  const recordAt = (offset: number) => {
    const sold = {
      saleId: `sale-${offset}`,
      buyerId: `buyer-${below(rows / SALES_OF_A_BUYER)}`,
      hall: below(HALLS),
      title: `${wordOf(below(WORDS))} ${wordOf(below(WORDS))} row${offset}x`,
      cents: below(MAX_CENTS),
    };
    return { ...bed.write('till', till.Sold, sold), key: 'till', partition: 0, offset, at: offset };
  };
  const began = performance.now();
  for (let first = 0; first < rows; first += BATCH_SIZE)
    await writer.writeAll(Array.from({ length: BATCH_SIZE }, (_, at) => recordAt(first + at)));
  const foldedPerSecond = rows / ((performance.now() - began) / 1_000);
  return { rows, reader, below, foldedPerSecond, close: () => bed.stop().then(() => store.close()) };
}
