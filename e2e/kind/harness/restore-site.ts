import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { shop } from '@tradewind/shop/loaded.ts';
import type { Bed } from '../../../test/bed/bed.ts';
import { CommandLine } from '../../restore/command-line.ts';
import { dumpCommands, replaceCommands } from '../../restore/dumps.ts';
import { fetchReports, type Reach } from '../../restore/reach.ts';
import type { Site } from '../../restore/site.ts';
import { podsOf } from './pods.ts';

const DATABASES = databasesOf(shop).map(({ name }) => name);
const SERVICES = ['--selector', 'app.kubernetes.io/component=service,app.kubernetes.io/part-of=tradewind,!job-name'];
const PSQL = ['psql', '-q', '-U', 'postgres', '-v', 'ON_ERROR_STOP=1'];

export interface KindSite extends Omit<Site, 'blockLog'> {
  cluster: Cluster;
  reach: Reach;
  /**
   * Dumps all databases as docs/operate/backups.md says, but while the services run.
   * @returns a function that stops the services, deletes PostgreSQL's volume, and loads the dumps
   */
  backUpForNewVolume(): Promise<() => Promise<void>>;
}

/** Reaches the shop that is installed in the kind cluster. Closing the bed leaves the shop running. */
export async function openKindSite(bed: Bed): Promise<KindSite> {
  const cluster = resolveCluster('kind', process.env);
  const { folder } = bed;
  const gateway = await openPortForward(cluster, 'gateway', 8080);
  bed.defer(() => gateway.close());
  let sizes: string[][] = [];
  const site: KindSite = {
    folder,
    cluster,
    reach: reachCluster(cluster, gateway.origin, folder),
    backUp: (databases) => backUp(cluster, databases),
    async backUpForNewVolume() {
      const dumps: string[] = [];
      for (const each of DATABASES)
        dumps.push(
          await inPostgres(cluster, ['pg_dump', '-U', 'postgres', '--create', '--clean', '--if-exists', each]),
        );
      return async () => {
        await site.stopServices();
        await replaceVolume(cluster);
        for (const dump of dumps) await inPostgres(cluster, [...PSQL, '-d', 'postgres'], `${dump}\n`);
      };
    },
    async stopServices() {
      const output = 'jsonpath={range .items[*]}{.metadata.name} {.spec.replicas}{"\\n"}{end}';
      const list = (...which: string[]) => kubectl(cluster, ['get', 'deployments', ...which, '--output', output]);
      const found = [await list('--selector', 'app.kubernetes.io/name=tradewind-operator'), await list(...SERVICES)];
      sizes = found.flatMap((text) => text.split('\n').filter(Boolean)).map((line) => line.split(' '));
      await kubectl(cluster, ['scale', 'deployment', ...sizes.map(([name = '']) => name), '--replicas=0']);
      await kubectl(cluster, ['wait', '--for=delete', 'pod', ...SERVICES, '--timeout=120s']);
    },
    async startServices() {
      for (const [name = '', replicas] of sizes.splice(0).reverse())
        await kubectl(cluster, ['scale', 'deployment', name, `--replicas=${replicas}`]);
    },
  };
  bed.defer(site.startServices);
  return site;
}

/** Dumps databases of the chart's PostgreSQL. @returns a function that restores them */
export async function backUp(cluster: Cluster, databases: string[]): Promise<() => Promise<void>> {
  const run = (commands: string[]) =>
    inPostgres(cluster, ['sh', '-ec', ['export PGUSER=postgres', ...commands].join('\n')]);
  await run(dumpCommands(databases));
  return async () => void (await run(replaceCommands(databases)));
}

function reachCluster(cluster: Cluster, gateway: string, folder: string): Reach {
  const readPod = async (pod: string) => {
    const forward = await openPortForward(cluster, `pod/${pod}`, 9090).catch(() => undefined);
    return forward ? fetchReports(forward.origin).finally(() => forward.close()) : [];
  };
  const { context = '', namespace } = cluster;
  return {
    gateway,
    tradewind: new CommandLine(folder, { TOPOLOGY: 'kubernetes', CONTEXT: context, NAMESPACE: namespace }),
    databases: DATABASES,
    async select(database, query) {
      const rows = `select coalesce(json_agg(found), '[]') from (${query}) as found`;
      const text = await inPostgres(cluster, [...PSQL, '-At', '-d', database, '-c', rows]);
      return JSON.parse(text) as Record<string, string>[];
    },
    async readReports(services) {
      const pods = (await Promise.all(services.map((name) => podsOf(cluster, name)))).flat();
      return (await Promise.all(pods.map(({ metadata }) => readPod(metadata.name)))).flat();
    },
  };
}

async function replaceVolume(cluster: Cluster): Promise<void> {
  await kubectl(cluster, ['scale', 'statefulset', 'postgres', '--replicas=0']);
  await kubectl(cluster, ['delete', 'pvc', 'data-postgres-0']);
  await kubectl(cluster, ['scale', 'statefulset', 'postgres', '--replicas=1']);
  await kubectl(cluster, ['rollout', 'status', 'statefulset/postgres', '--timeout=180s']);
}

function inPostgres(cluster: Cluster, command: string[], input?: string): Promise<string> {
  const stdin = input === undefined ? [] : ['--stdin'];
  return kubectl(cluster, ['exec', ...stdin, 'postgres-0', '--container', 'postgres', '--', ...command], input);
}
