import { existsSync } from 'node:fs';
import { kubectl, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { CLUSTERS, readClusters } from '@tradewind/kubernetes/postgres/resources.ts';
import { primaryOf, runSql } from '@tradewind/kubernetes/postgres/server.ts';
import { parseDocument } from 'yaml';
import type { Project } from '../../../test/bed/project.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';

const VALUES = 'deploy/values.yaml';
export const PATIENTLY = { withinMs: 600_000, everyMs: 3_000 };

/** Changes a project's values, each by its path. */
export function setValues(project: Project, values: Record<string, unknown>): void {
  const document = parseDocument(existsSync(project.path(VALUES)) ? project.read(VALUES) : '');
  for (const [path, value] of Object.entries(values)) document.setIn(path.split('.'), value);
  project.write(VALUES, String(document));
}

/** The values for backups to the S3 server of S3_ENDPOINT. Each call names a new folder. */
export function backupValues(): Record<string, unknown> {
  const { S3_ENDPOINT: endpoint, S3_BUCKET: bucket = 'backups' } = process.env;
  return { 'postgres.backups': { bucket: `s3://${bucket}`, endpoint, secret: 'bucket', folder: `run-${Date.now()}` } };
}

export async function createBucketSecret(cluster: Cluster): Promise<void> {
  const { S3_ACCESS_KEY: AWS_ACCESS_KEY_ID, S3_SECRET_KEY: AWS_SECRET_ACCESS_KEY } = process.env;
  const metadata = { name: 'bucket', labels: { 'app.kubernetes.io/part-of': 'tradewind' } };
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata,
    stringData: { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY },
  };
  await kubectl(cluster, ['apply', '--filename', '-'], JSON.stringify(secret));
}

/** Waits until each cluster has all its instances, and a base backup. */
export async function untilHealthy(cluster: Cluster): Promise<void> {
  const isHealthy = async () =>
    (await readClusters(cluster)).every(({ ready, spec, archive }) => ready === spec.instances && archive?.lastBackup);
  await waitUntil('each cluster has its instances and a backup', isHealthy, PATIENTLY);
  await kubectl(cluster, ['wait', CLUSTERS, '--all', '--for=condition=Ready', '--timeout=10m']);
}

/** Runs SQL as the administrator of a cluster. */
export async function administer(cluster: Cluster, database: string, sql: string, name = 'database'): Promise<string> {
  return runSql(primaryOf(cluster, await readClusters(cluster), name), sql, { database });
}

export const seconds = (ms: number) => `${(ms / 1_000).toFixed(1)} s`;
