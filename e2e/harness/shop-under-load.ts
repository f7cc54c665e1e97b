import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import type { ServerConnections } from '@tradewind/run/compose/fleet/environment.ts';
import { readWholeNumber } from '@tradewind/run/os/read-whole-number.ts';
import { tokenIdentity } from '@tradewind/run/running-system/token-identity.ts';
import { registerWorkload } from '@tradewind/shop/demo/register.ts';
import { createLocalLoad } from '@tradewind/shop/load/load-run.ts';
import { createLongWorkload } from '@tradewind/shop/load/long-workload.ts';
import { say } from '../../compat/harness/progress.ts';
import type { Bed } from '../../test/bed/bed.ts';
import type { Version } from '../../test/bed/versions.ts';
import { serviceNames } from '../../test/harness/shop-processes.ts';
import { MixedFleet } from './mixed-fleet.ts';

export const PATIENCE_MS = 180_000;

interface Options {
  /** The prefix of the orders' ids. */
  run: string;
  versions: [Version, Version];
  servers: ServerConnections;
  settings?: Record<string, string>;
}

/** Starts the shop's services of the first version, and prepares a load of LOAD orders a second. */
export async function prepareShop(bed: Bed, { run, versions, servers, settings = {} }: Options) {
  const perSecond = readWholeNumber(process.env, 'LOAD', { fallback: 20, low: 1, high: 10_000 });
  say(`${versions[0].name} starts alone, and gets ${perSecond} orders a second`);
  const [{ folder }, plan] = [bed, createLongWorkload(1)];
  const issuer = await openLocalIssuer({ folder, ...tokenIdentity, clock });
  const fleet = await MixedFleet.create({ versions, folder, servers, jwks: issuer.jwks, settings });
  bed.defer(() => fleet.stopAll());
  await Promise.all(serviceNames.map((service) => fleet.start(service, versions[0])));
  const access = { origin: () => fleet.nextOrigin(), token: cacheToken(() => issuer.issue({ operator: run })) };
  const client = new RetryingClient({ ...access, retryWindowMs: PATIENCE_MS });
  bed.defer(() => client.close());
  await registerWorkload(client, plan, run, () => undefined);
  const load = createLocalLoad({ ...access, plan, run, perSecond, readsPerSecond: 5, persist: PATIENCE_MS });
  return { fleet, load };
}
