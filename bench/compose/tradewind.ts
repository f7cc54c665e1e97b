import { startCompose } from '@tradewind/run/compose/platform.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { findContainerPids, prepareShopOnCompose } from '../../test/bed/shop.ts';
import { serveMeasuredProgram, listBreaches } from '../embedded/measured-program.ts';

/** The platform in the compose topology, with the data folder given as argument. `PODS=n` processes run each service. */
const [, , data = ''] = process.argv;
const platform = await startCompose({
  ...(await prepareShopOnCompose('bench', data)),
  replicas: Object.fromEntries(shop.services.map(({ name }) => [name, Number(process.env.PODS || 1)])),
  atEnd: 'remove-all',
});
const servers = Object.values(await findContainerPids(platform));
await serveMeasuredProgram(
  { origin: platform.origin, token: await platform.token({ operator: 'bench' }), servers },
  { check: () => platform.checkLedger().then(listBreaches), stop: () => platform.stop() },
);
