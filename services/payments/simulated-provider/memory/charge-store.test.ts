import { chargeStoreConformance } from '../conformance/charge-store.conformance.ts';
import { createMemoryChargeStore } from './charge-store.ts';

chargeStoreConformance('memory', async () => {
  const book = createMemoryChargeStore();
  return { store: book, openAnother: async () => book, close: () => book.close() };
});
