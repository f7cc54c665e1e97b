import { startEmbedded } from '@tradewind/run/start/start.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { serveMeasuredProgram, listBreaches } from './measured-program.ts';

/** The platform in this process, with the data folder given as argument. */
const [, , data = ''] = process.argv;
const platform = await startEmbedded({
  system: shop,
  port: 0,
  data,
  say: () => undefined,
  logLevel: 'error',
  env: process.env,
});
await serveMeasuredProgram(
  { origin: platform.origin, token: await platform.token({ operator: 'bench' }) },
  { check: () => platform.checkLedger().then(listBreaches), stop: () => platform.stop() },
);
