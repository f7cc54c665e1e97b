import { registerWorkload } from '@tradewind/shop/demo/register.ts';
import { launch } from '../../test/bed/launch.ts';
import type { Project } from '../../test/bed/project.ts';
import { findContainerPids } from '../../test/bed/shop.ts';
import { listBreaches } from '../embedded/measured-program.ts';
import type { ShopSite } from './site.ts';

/** Starts an installed shop on compose, with its default settings but for the gateway's limit on one client's requests. */
export async function openTradewind(installed: Project): Promise<ShopSite> {
  const project = installed.with({ RATE_PER_SECOND: '100000', RATE_BURST: '100000' });
  const system = await launch(project, 'compose');
  return {
    origin: system.origin(),
    token: await project.tradewind('token', '--role', 'operator', '--ttl', '24h'),
    pids: [...system.services.map(({ pid = NaN }) => pid), ...Object.values(await findContainerPids(system))],
    postgresUrl: system.superuserUrl(),
    register: (plan, client) => registerWorkload(client, plan, 'bench', () => undefined),
    check: async (orderIds) => listBreaches(await project.checkLedger(orderIds)),
  };
}
