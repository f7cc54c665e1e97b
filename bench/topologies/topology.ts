import path from 'node:path';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { ServiceProcess } from '@tradewind/run/compose/fleet/service-process.ts';
import { startCompose } from '@tradewind/run/compose/platform.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import type { ConnectionInfo } from '@tradewind/run/running-system/connection-info.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { embeddedDatabasesOf } from '@tradewind/run/running-system/databases.ts';
import { openLedger } from '@tradewind/run/running-system/ledger.ts';
import { localKeysUrl } from '@tradewind/run/running-system/personal-keys.ts';
import type { Platform } from '@tradewind/run/running-system/platform.ts';
import { tokenIdentity } from '@tradewind/run/running-system/token-identity.ts';
import { openHost } from '@tradewind/run/start/host.ts';
import { findOrphan } from '@tradewind/run/start/postgres/pid-file.ts';
import type { Bed } from '../../test/bed/bed.ts';
import { findContainerPids, prepareShopOnCompose } from '../../test/bed/shop.ts';
import { loadShop } from './shop/loaded.ts';

/** The shop in one topology. `ServiceProcess` supervises the processes of both, so they start and restart alike. */
export interface Topology extends Pick<Platform, 'origin' | 'token' | 'checkLedger'> {
  reach: ConnectionInfo;
  /** The processes that run Node. */
  processes: ServiceProcess[];
  /** The process id of each server, by its name. */
  servers: Record<string, number>;
}

/** Starts a topology on an empty bed. */
export type StartTopology = (bed: Bed) => Promise<Topology>;

export const MONOLITH = 'monolith';
const quiet = () => undefined;

/** Starts the embedded topology, with a PostgreSQL that goes on when the monolith dies, as that of the services does. */
export const startMonolith: StartTopology = async (bed) => {
  const { folder } = bed;
  const system = await loadShop();
  const host = await openHost({ data: folder, system: system.name, port: 0, say: quiet });
  bed.defer(() => host.stop());
  const databases = await host.openDatabases(embeddedDatabasesOf(system));
  const issuer = await openLocalIssuer({ folder, ...tokenIdentity, clock });
  const [port] = await findFreePorts(1);
  const origin = `http://127.0.0.1:${port}`;
  const monolith = new ServiceProcess({
    service: MONOLITH,
    name: MONOLITH,
    url: origin,
    admin: origin,
    env: { NODE_ENV: 'production' },
    log: path.join(folder, 'monolith.log'),
    program: [path.join(import.meta.dirname, 'shop/monolith.ts'), folder, String(port), JSON.stringify(databases)],
    say: quiet,
  });
  bed.defer(() => monolith.stop());
  monolith.start();
  await monolith.waitUntilReady(90_000);
  const reach: ConnectionInfo = { topology: 'embedded', databases, personalKeys: localKeysUrl(folder) };
  const ledger = await openLedger(system, reach);
  bed.defer(() => ledger.close());
  return {
    origin,
    reach,
    token: (subject) => issuer.issue(subject),
    checkLedger: (acknowledged) => ledger.check(acknowledged),
    processes: [monolith],
    servers: { postgres: (await findOrphan(path.join(folder, 'postgres'))) ?? NaN },
  };
};

/** Starts the compose topology. */
export const startAsServices: StartTopology = async (bed) => {
  const { folder } = bed;
  const options = await prepareShopOnCompose('bench', folder);
  const platform = await startCompose({ ...options, system: await loadShop(), atEnd: 'remove-all', logLevel: 'error' });
  bed.defer(() => platform.stop());
  const reach = readAnnouncement(platform.folder);
  if (!reach) throw new Error(`The platform in ${folder} has not announced its servers.`);
  return { ...platform, reach, processes: platform.services, servers: await findContainerPids(platform) };
};

/** Returns the process that runs a service. */
export function processOf({ processes }: Topology, service: string): ServiceProcess {
  const found = processes.find((each) => each.service === service || each.service === MONOLITH);
  if (!found) throw new Error(`No process runs ${service}.`);
  return found;
}
