import { aggregate } from '@tradewind/core/aggregates/aggregate.ts';
import { port } from '@tradewind/core/parts/port.ts';
import { on } from '@tradewind/core/reactions/on.ts';
import { post } from '@tradewind/core/routes/post.ts';
import { service } from '@tradewind/core/services/service.ts';
import type { WorkloadDefinition } from '@tradewind/core/systems/workload.ts';
import type { Limits } from '@tradewind/core/workers/limits.ts';
import { contract } from '@tradewind/messages/contract.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { z } from 'zod';
import { SIMULATION_EPOCH_MS } from '../runtime/process.ts';
import { withVisit } from './play.ts';

const price = z.object({ productId: z.string(), cents: z.int() });
const catalog = contract('catalog', { commands: { SetPrice: price }, events: { PriceSet: price } });
const feed = contract('feed', {});

type Price = z.output<typeof price>;

interface MarketOptions {
  limits?: Limits<Price>;
  deadline?: Duration;
  /** How long the provider takes for an offer. */
  takesMs?: number;
}

/**
 * A sample system: `feed` offers each price of `catalog` at a market.
 * @returns the system, and the offers that have taken effect, each with the milliseconds since the run began
 */
export function market(visit: WorkloadDefinition['visits'][string], { takesMs, ...options }: MarketOptions = {}) {
  const offers: (Price & { atMs: number })[] = [];
  const provider = port<{ offer(given: Price, options: { signal: AbortSignal }): Promise<void> }>('market', {
    open: () => ({ offer: async () => undefined }),
    simulate: ({ runtime: { clock } }) => ({
      async offer(given, { signal }) {
        signal.throwIfAborted();
        offers.push({ ...given, atMs: clock.now() - SIMULATION_EPOCH_MS });
        if (takesMs) await clock.sleep(takesMs);
      },
    }),
  });
  const decide = { SetPrice: catalog.PriceSet };
  const products = aggregate(catalog, 'product', { id: 'productId', initial: {}, decide, evolve: {} });
  const offering = on(catalog.PriceSet, { from: 'beginning' }).run(
    (data, { use, signal }) => use(provider).offer(data, { signal }),
    { uses: [provider], ...options },
  );
  const services = [service(catalog, [products, post('/prices', catalog.SetPrice)]), service(feed, [offering])];
  return { simulated: withVisit(services, visit), offers };
}

/** Returns a visit that sets these prices one after the other, with a pause after each. */
export function setPrices(
  prices: [productId: string, cents: number][],
  pauseMs = 1,
): WorkloadDefinition['visits'][string] {
  return async ({ post: send, sleep }) => {
    for (const [productId, cents] of prices) {
      await send('/prices', { productId, cents });
      await sleep(pauseMs);
    }
  };
}
