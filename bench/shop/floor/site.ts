import path from 'node:path';
import { createServerAccess } from '@tradewind/run/compose/servers/access.ts';
import { findContainers } from '@tradewind/run/compose/servers/containers.ts';
import { composeUp } from '@tradewind/run/compose/servers/docker.ts';
import { generateServerFiles } from '@tradewind/run/compose/servers/generate.ts';
import type { PasswordCredentials } from '@tradewind/run/running-system/connection-info.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import type { Bed } from '../../../test/bed/bed.ts';
import { Project } from '../../../test/bed/project.ts';
import { findContainerPids } from '../../../test/bed/shop.ts';
import { reserveCompose } from '../../../test/bed/topologies/compose.ts';
import { sql } from '../../../test/harness/database.ts';
import { buildProgram } from '../../hotel/peers/build.ts';
import { ROLES, startRoles } from '../peers/processes.ts';
import { findHeldStock, registerStock } from '../peers/stock.ts';
import type { ShopSite } from '../site.ts';

export interface FloorSettings extends PasswordCredentials {
  databaseUrl: string;
}

/** Starts the servers of compose.yaml, and the floor's processes in the place of the shop's. */
export async function openFloor(bed: Bed): Promise<ShopSite> {
  const project = await reserveCompose(new Project(bed, 'floor'));
  const files = await generateServerFiles(shop, project.folder, Date.now());
  await composeUp(project, files.definitionsDigest);
  const { administration, brokers } = createServerAccess(files, project.ports);
  const urlOf = (role: string) => administration.replace('/postgres?', `/floor_${role}?`);
  for (const role of ROLES) await sql(administration, `create database floor_${role}`);
  const command = buildProgram(path.join(import.meta.dirname, 'main.ts'), 'shop-floor');
  const { origin, pids } = await startRoles<FloorSettings>(bed, command, (role) => ({
    ...brokers('admin'),
    databaseUrl: urlOf(role),
  }));
  const servers = await findContainerPids({ containers: await findContainers(project) });
  return {
    origin,
    token: 'none',
    pids: [...pids, ...Object.values(servers)],
    postgresUrl: administration,
    register: (plan) => registerStock(urlOf('inventory'), plan),
    check: () => findHeldStock(urlOf('inventory')),
  };
}
