import path from 'node:path';
import type { Bed } from '../../../test/bed/bed.ts';
import { startDatabaseServer } from '../../../test/bed/postgres.ts';
import { sql } from '../../../test/harness/database.ts';
import { buildProgram } from '../../hotel/peers/build.ts';
import { startRestate } from '../../restate/server.ts';
import { ROLES, startRoles } from '../peers/processes.ts';
import { findHeldStock, registerStock } from '../peers/stock.ts';
import type { ShopSite } from '../site.ts';

export interface RestateSettings {
  restateFolder: string;
  databaseUrl: string;
}

export async function openRestate(bed: Bed): Promise<ShopSite> {
  const restateFolder = path.join(bed.folder, 'restate');
  const restate = await startRestate(restateFolder);
  bed.defer(() => restate.stop());
  const postgres = await startDatabaseServer(bed);
  await postgres.createDatabases([...ROLES]);
  const command = buildProgram(path.join(import.meta.dirname, 'main.ts'), 'shop-on-restate');
  const { origin, pids } = await startRoles<RestateSettings>(bed, command, (role) => ({
    restateFolder,
    databaseUrl: postgres.url(role),
  }));
  return {
    origin,
    token: 'none',
    pids: [...pids, restate.pid, postgres.pid],
    postgresUrl: postgres.url('postgres'),
    async register(plan) {
      await registerStock(postgres.url('inventory'), plan);
      const customers = plan.customers.map(({ customerId }) => customerId);
      await sql(postgres.url('customers'), 'insert into credit select unnest($1::text[]), 0, 0', [customers]);
    },
    async check(orderIds) {
      const [{ paid = 0 } = {}] = await sql<{ paid: number }>(
        postgres.url('payments'),
        'select count(*)::int as paid from done',
      );
      const unpaid = paid === orderIds.length ? [] : [`${paid} of ${orderIds.length} orders are paid`];
      return [...unpaid, ...(await findHeldStock(postgres.url('inventory')))];
    },
  };
}
