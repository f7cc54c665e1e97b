import { startCompose } from '@tradewind/compose/platform.ts';
import { docker } from '@tradewind/compose/servers/docker.ts';
import { findFreeServerPorts } from '@tradewind/compose/servers/free-ports.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import { serveMeasuredProgram } from '../embedded/measured-program.ts';

/** The platform in the compose topology, with the data folder given as argument. `PODS=n` processes run each service. */
const [, , data = ''] = process.argv;
const platform = await startCompose({
  system: shop,
  port: 0,
  data,
  project: `tradewind-bench-${process.pid}`,
  ports: await findFreeServerPorts(),
  replicas: Object.fromEntries(shop.services.map(({ name }) => [name, Number(process.env.PODS || 1)])),
  atEnd: 'remove-all',
  say: () => undefined,
  logLevel: 'warn',
});
const servers = await Promise.all(
  platform.containers.map(async ({ id }) => Number(await docker('inspect', '--format', '{{.State.Pid}}', id))),
);
await serveMeasuredProgram(
  { origin: platform.origin, token: await platform.token({ operator: 'bench' }), servers },
  {
    async check() {
      const verdict = await platform.checkLedger();
      return verdict.holds ? [] : [JSON.stringify(verdict)];
    },
    stop: () => platform.stop(),
  },
);
