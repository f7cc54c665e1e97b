import { port } from 'tradewind';
import { createMemoryChargeStore } from './memory/charge-store.ts';
import { migrate, openPostgresChargeStore } from './postgres/charge-store.ts';
import { createSimulatedProvider, type CallingProvider } from './simulated.ts';

/** The port to the simulated provider. No money moves: it keeps its records in a database of its own, or in memory. */
export const simulatedProvider = port<CallingProvider>('provider', {
  database: 'own',
  people: 'none',
  migrate,
  async open({ url, watch, runtime }) {
    const book = await openPostgresChargeStore({ url, watch });
    const opened = createSimulatedProvider({ book, ...runtime });
    const endCalls = opened.close.bind(opened);
    return Object.assign(opened, {
      close() {
        endCalls();
        return book.close();
      },
    });
  },
  simulate: ({ durable, runtime }) => createSimulatedProvider({ book: durable(createMemoryChargeStore), ...runtime }),
});
