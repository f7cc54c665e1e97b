import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { contract, id, service, z } from 'tradewind';
import { checkStoredData, type StoredData } from './stored-data.ts';

function releaseWith(field: string) {
  const Sold = z.object({ orderId: id, [field]: z.int().optional() });
  return service(contract('till', { events: { Sold } }), [] as never);
}

/** Starts a release with the field `discount` on an empty store, and then one that calls it `rebate`. */
async function startRenamed(isAlone: boolean): Promise<void> {
  let history: unknown;
  const empty: StoredData = {
    readHistory: async () => history,
    writeHistory: async (written) => void (history = JSON.parse(JSON.stringify(written))),
    sampleEvents: async () => ({ events: [], isComplete: true }),
    sampleOpenSagas: async () => [],
    sampleViews: async () => [],
  };
  const options = { logger: pino({ level: 'silent' }), servesAnyway: false, remembers: true, isAlone };
  await checkStoredData(releaseWith('discount'), empty, options);
  await checkStoredData(releaseWith('rebate'), empty, options);
}

test('a renamed field is refused on an empty store, since the old release may still write the event', async () => {
  await expect(startRenamed(false)).rejects.toThrow("renamed(schema, { rebate: 'discount' })");
});

test('a process that runs alone may rename a field that was never stored', async () => {
  await expect(startRenamed(true)).resolves.toBeUndefined();
});
