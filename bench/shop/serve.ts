import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { startPostgres } from '@tradewind/start/postgres/server.ts';
import { openPostgresChargeStore } from '@tradewind/payments/provider/postgres/charge-store.ts';
import type { PaymentProvider } from '@tradewind/payments/provider/port.ts';
import { createSimulatedProvider } from '@tradewind/payments/provider/simulated.ts';
import { serveMeasuredProgram } from '../embedded/measured-program.ts';
import { shop, type SagaEngine, type ShopStore } from './http.ts';

/**
 * The infrastructure of a peer: a PostgreSQL server with the platform's settings, and the simulated payment provider.
 */
export interface Premises {
  url(database: string): string;
  provider: PaymentProvider;
  close(): Promise<void>;
}

export async function openBackends(folder: string, databases: string[] = []): Promise<Premises> {
  const postgres = await startPostgres({ folder: `${folder}/postgres`, say: () => undefined });
  await postgres.createDatabases([...databases, 'provider']);
  const book = await openPostgresChargeStore({ url: postgres.url('provider') });
  const provider = createSimulatedProvider({ book, clock, random });
  return {
    url: postgres.url,
    provider,
    async close() {
      provider.close();
      await book.close();
      await postgres.stop();
    },
  };
}

/** Serves the shop until the benchmark stops it. @param acts `stop` is called when no more requests come */
export async function serveShop(
  store: ShopStore,
  engine: SagaEngine,
  acts: { check(): Promise<string[]>; stop(): Promise<void> },
): Promise<void> {
  const server = shop(store, engine).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await serveMeasuredProgram(
    { origin: `http://127.0.0.1:${port}`, token: 'none' },
    {
      check: () => acts.check(),
      async stop() {
        server.closeAllConnections();
        server.close();
        await acts.stop();
      },
    },
  );
}
