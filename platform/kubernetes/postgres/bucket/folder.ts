import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { kubectlJson, targetFlags, type Cluster } from '../../kubectl.ts';
import { isReady, readPods } from '../pods.ts';
import { OBJECT_STORES, SIDECAR, type Folder } from '../resources.ts';
import { untilEnded } from '../server.ts';
import { accessTo, type Access, type StoreConfiguration } from './access.ts';
import type { Listing } from './listing.ts';
import { PROGRAM } from './program.ts';

/** A folder of the bucket, and the PostgreSQL cluster whose pods can reach it. */
export interface Place {
  name: string;
  folder: Folder;
}

interface Timeout {
  seconds: number;
  signal?: AbortSignal;
}

type Task = { act: 'list' | 'end-hung' } | { act: 'delete'; ids: string[] };
type Job = Access & Task & { seconds: number };

/** Asks Barman what a folder holds. The plugin's own account takes some failed base backups for good. @throws Error in one line */
export function listFolder(cluster: Cluster, place: Place, timeout: Timeout): Promise<Listing> {
  return runJob(cluster, place, timeout, { act: 'list' });
}

/** Deletes base backups. `hasLeftParts` says that the bucket's user may not abort their unfinished uploads. @throws Error in one line */
export function deleteBackups(
  cluster: Cluster,
  place: Place,
  timeout: Timeout,
  ids: string[],
): Promise<{ hasLeftParts?: true }> {
  return runJob(cluster, place, timeout, { act: 'delete', ids });
}

/** Kills a Barman that hangs after its backup has failed, and so holds up all later ones. @returns why it had failed @throws Error in one line */
export function endHungBackups(cluster: Cluster, place: Place, timeout: Timeout): Promise<string[]> {
  return runJob(cluster, place, timeout, { act: 'end-hung' });
}

async function runJob<Result>(
  cluster: Cluster,
  { name, folder }: Place,
  { seconds, signal }: Timeout,
  task: Task,
): Promise<Result> {
  const [pod, { spec }] = await Promise.all([
    findSidecar(cluster, name),
    kubectlJson<{ spec: { configuration: StoreConfiguration } }>(cluster, [
      'get',
      OBJECT_STORES,
      folder.barmanObjectName,
    ]),
  ]);
  const job: Job = { ...accessTo(folder, spec.configuration), ...task, seconds };
  const exec = ['exec', pod, '--container', SIDECAR, '--', 'python3', '-c', PROGRAM, JSON.stringify(job)];
  const python = spawn('kubectl', [...targetFlags(cluster), ...exec], { env: process.env });
  const late = AbortSignal.timeout(seconds * 1_000);
  const ended = untilEnded(python, signal ? AbortSignal.any([signal, late]) : late).catch((cause: Error) => {
    const message = late.aborted ? `the bucket gave no answer in ${seconds} s` : cause.message.replace(/^error: /, '');
    throw new Error(message, { cause });
  });
  const [printed] = await Promise.all([text(python.stdout), ended]);
  return JSON.parse(printed, (_, value: unknown) => value ?? undefined) as Result;
}

/** The plugin's container also runs while PostgreSQL does not. */
async function findSidecar(cluster: Cluster, name: string): Promise<string> {
  const pods = (await readPods(cluster, name)).filter(
    ({ metadata, status }) =>
      !metadata.deletionTimestamp &&
      status.initContainerStatuses?.some((each) => each.name === SIDECAR && each.state.running),
  );
  // A pod on a lost node still shows as running, but no longer as ready. Backups are taken on the primary.
  const ready = pods.filter(isReady);
  const primary = ready.find(({ metadata }) => metadata.labels?.['cnpg.io/instanceRole'] === 'primary');
  const pod = primary ?? ready[0] ?? pods[0];
  if (!pod) throw new Error(`no pod of the cluster ${name} runs the plugin`);
  return pod.metadata.name;
}
