import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { aggregate, contract, id, saga, service, z } from 'tradewind';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { checkStoredData, type StoredData } from './stored-data.ts';

const USUAL = { event: { discount: z.int().optional() } as z.ZodRawShape, input: 'gift', name: 'buyer' };

function releaseWith(edit: Partial<typeof USUAL>): DeclaredService {
  const { event, input, name } = { ...USUAL, ...edit };
  const order = z.object({ orderId: id });
  const till = contract('till', { commands: { Sell: order }, events: { Sold: order.extend(event) } });
  const buyer = aggregate(till, name, { id: 'orderId', initial: {}, decide: { Sell: till.Sold }, evolve: {} });
  const sale = saga(till, 'sale', { input: order.extend({ [input]: z.int().optional() }), id: 'orderId' } as never);
  return service(till, [buyer, sale.wait('1s')] as never);
}

/** Starts the usual release on an empty store, and then the edited one. */
async function startEdited(edit: Partial<typeof USUAL>, isRollout: boolean): Promise<void> {
  let history: unknown;
  const empty: StoredData = {
    readHistory: async () => history,
    writeHistory: async (written) => void (history = JSON.parse(JSON.stringify(written))),
    sampleEvents: async () => ({ events: [], isComplete: true }),
    sampleOpenSagas: async () => [],
    sampleViews: async () => [],
    hasLivingProcess: async () => isRollout,
  };
  const options = { logger: pino({ level: 'silent' }), servesAnyway: false, remembers: true, isAlone: false };
  await checkStoredData(releaseWith({}), empty, options);
  await checkStoredData(releaseWith(edit), empty, options);
}

test.each([
  ['a renamed field', { event: { rebate: z.int().optional() } }, "renamed(schema, { rebate: 'discount' })"],
  ['a field of another type', { event: { discount: z.string().optional() } }, 'whose discount no longer fits'],
  ["a renamed field of a saga's input", { input: 'present' }, 'gift, which is gone, while present is new'],
  ['a renamed aggregate', { name: 'client' }, "give it formerly: 'buyer'"],
])('on an empty store, %s is refused only while the old release runs', async (_, edit, message) => {
  await expect(startEdited(edit, true)).rejects.toThrow(message);
  await expect(startEdited(edit, false)).resolves.toBeUndefined();
});

test('a new optional field rolls out', async () => {
  const event = { ...USUAL.event, note: z.string().optional() };
  await expect(startEdited({ event }, true)).resolves.toBeUndefined();
});
