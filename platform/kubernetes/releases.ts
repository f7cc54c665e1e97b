import { kubectlJson, type Cluster } from './kubectl.ts';

/** The annotation in which a service's Deployment lists the external services that it needs, separated by commas. */
export const NEEDS = 'tradewind.dev/needs';
const SERVICES = 'app.kubernetes.io/component=service,app.kubernetes.io/part-of=tradewind';

interface Deployment {
  metadata: { name: string; labels: Record<string, string>; annotations?: Record<string, string> };
  spec: { replicas?: number };
  status: { readyReplicas?: number };
}

/** A Deployment of one of a namespace's releases, with its numbers of pods. */
export interface ReleasedWorkload {
  release: string;
  name: string;
  ready: number;
  wanted: number;
  needs: string[];
}

/** Lists the gateway, the console, the services and the programs of all releases in a namespace. @throws Error in one line */
export async function readReleases(cluster: Cluster): Promise<ReleasedWorkload[]> {
  const { items } = await kubectlJson<{ items: Deployment[] }>(cluster, ['get', 'deployments', '--selector', SERVICES]);
  return items.map(({ metadata: { name, labels, annotations }, spec, status }) => ({
    release: labels['app.kubernetes.io/instance'] ?? '',
    name,
    ready: status.readyReplicas ?? 0,
    wanted: spec.replicas ?? 1,
    needs: annotations?.[NEEDS]?.split(',') ?? [],
  }));
}

/** Lists the services that some workload needs, and that no release has. */
export function findMissing(workloads: ReleasedWorkload[]): string[] {
  const needed = new Set(workloads.flatMap(({ needs }) => needs));
  return [...needed].filter((service) => !workloads.some(({ name }) => name === service));
}

export function describeMissing(missing: readonly string[] = []): string[] {
  if (missing.length === 0) return [];
  return [
    `These external services are in no release of this namespace, so work for them waits: ${missing.join(', ')}.`,
  ];
}

/** Returns the name of the CronJob that checks a system's ledger. */
export function ledgerCronJobOf({ name, partOf }: { name: string; partOf?: string }): string {
  return partOf === undefined ? 'ledger' : `${name}-ledger`;
}

/** Returns the name of the CronJob that deletes what has expired in a system, which is also its user on Kafka. */
export function retentionCronJobOf({ name, partOf }: { name: string; partOf?: string }): string {
  return partOf === undefined ? 'retention' : `${name}-retention`;
}

/** Returns the name of the CronJob that recovers a system, which is also its user on Kafka. */
export function recoveryCronJobOf({ name, partOf }: { name: string; partOf?: string }): string {
  return partOf === undefined ? 'recover' : `${name}-recover`;
}
