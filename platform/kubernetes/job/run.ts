import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { kubectl, kubectlJson, kubectlLines, type Cluster } from '../kubectl.ts';
import { createJob, type CronJob, type Job } from './job.ts';
import { PodLog } from './pod-log.ts';
import { podState, type JobPod, type PodState } from './pod.ts';

export interface RunJobOptions {
  /** The name of the suspended CronJob whose template the Job uses. */
  cronJob: string;
  /** The program's arguments. */
  args: string[];
  env?: Record<string, string>;
  /** Files to mount in the folder `at`, by name. Each gets its own ConfigMap, so that it may have nearly a mebibyte. */
  files?: { at: string; texts: Record<string, string> };
  /** Node to run on, whatever its taints; by default the scheduler chooses. */
  node?: string;
  /** Called with the name of the Job's pod once that has started. */
  onStarted?(pod: string): void;
  /** Called with each line of the Job's output, from either stream. */
  onLine(text: string): void;
  /** Aborting this signal ends the Job. */
  signal?: AbortSignal;
}

const STARTS_WITHIN_MS = 120_000;
const POLL_INTERVAL_MS = 200;
const RETRY_WINDOW_MS = 120_000;

/**
 * Runs a program in the cluster as a Job, and deletes the Job afterwards.
 * @returns its exit code.
 * @throws Error in one line when it does not start, or is gone before it has ended.
 */
export async function runJob(
  cluster: Cluster,
  { cronJob, args, env = {}, files, node, onStarted, onLine, signal }: RunJobOptions,
): Promise<number> {
  const template = await kubectlJson<CronJob>(cluster, ['get', 'cronjob', cronJob]);
  const name = `${cronJob}-${randomBytes(5).toString('hex')}`;
  const configMaps = Object.entries(files?.texts ?? {}).map(([file, text], index) => ({
    name: `${name}-${index}`,
    data: { [file]: text },
  }));
  const job = createJob(template, {
    name,
    args,
    env,
    ...(files && { files: { at: files.at, configMaps: configMaps.map((each) => each.name) } }),
    ...(node !== undefined && { node }),
  });
  try {
    await create(cluster, job, configMaps);
    const pod = await waitForPod(cluster, name, signal);
    onStarted?.(pod);
    return await followLog(cluster, pod, { onLine, ...(signal && { signal }) });
  } finally {
    await kubectl(cluster, ['delete', `job/${name}`, '--ignore-not-found', '--wait=false']).catch(() => undefined);
  }
}

/** Creates the Job and its ConfigMaps. The Job owns them, so that they are deleted with it. */
async function create(
  cluster: Cluster,
  job: Job,
  configMaps: { name: string; data: Record<string, string> }[],
): Promise<void> {
  const made = await kubectl(cluster, ['create', '--filename', '-', '--output', 'json'], JSON.stringify(job));
  if (configMaps.length === 0) return;
  const {
    apiVersion,
    kind,
    metadata: { name, uid },
  } = JSON.parse(made) as { apiVersion: string; kind: string; metadata: { name: string; uid: string } };
  const ownerReferences = [{ apiVersion, kind, name, uid }];
  const items = configMaps.map((each) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: each.name, ownerReferences },
    data: each.data,
  }));
  await kubectl(cluster, ['create', '--filename', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
}

async function podOf(cluster: Cluster, job: string): Promise<PodState> {
  const {
    items: [pod],
  } = await kubectlJson<{ items: JobPod[] }>(cluster, [
    'get',
    'pods',
    '--selector',
    `batch.kubernetes.io/job-name=${job}`,
  ]);
  return podState(pod);
}

/**
 * Waits until the Job's pod has started or ended.
 * @returns its name.
 */
async function waitForPod(cluster: Cluster, job: string, signal?: AbortSignal): Promise<string> {
  let why = '';
  for (const end = Date.now() + STARTS_WITHIN_MS; Date.now() < end && !signal?.aborted; await sleep(POLL_INTERVAL_MS)) {
    const pod = await retryWhileUnavailable(() => podOf(cluster, job), signal);
    if (pod.state === 'running' || pod.state === 'ended') return pod.name;
    ({ why } = pod);
    if (pod.state !== 'waiting') break;
  }
  throw new Error(signal?.aborted ? 'interrupted' : `the Job ${job} does not start: ${why}`);
}

/** Streams a pod's log to its end, and resumes after a broken connection without repeating lines. */
async function followLog(
  cluster: Cluster,
  pod: string,
  { onLine, signal }: Pick<RunJobOptions, 'onLine' | 'signal'>,
): Promise<number> {
  for (const log = new PodLog(); ; await sleep(POLL_INTERVAL_MS)) {
    const before = podState(
      await retryWhileUnavailable(() => kubectlJson<JobPod>(cluster, ['get', 'pod', pod]), signal),
    );
    if (before.state === 'stuck' || before.state === 'lost') throw new Error(`the pod ${pod} was lost: ${before.why}`);
    for await (const stamped of kubectlLines(
      cluster,
      ['logs', '--follow', ...log.nextOptions(), `pod/${pod}`],
      signal,
    )) {
      const text = log.unseenText(stamped);
      if (text !== undefined) onLine(text);
    }
    if (signal?.aborted) throw new Error('interrupted');
    if (before.state === 'ended') return before.code; // A log that was read after the pod ended is complete.
  }
}

/** Retries a request while the API server does not answer, since the Job keeps running meanwhile. */
async function retryWhileUnavailable<T>(ask: () => Promise<T>, signal?: AbortSignal): Promise<T> {
  for (const end = Date.now() + RETRY_WINDOW_MS; ; await sleep(POLL_INTERVAL_MS)) {
    try {
      return await ask();
    } catch (error) {
      if (signal?.aborted || Date.now() > end || /not found|forbidden/i.test(String(error))) throw error;
    }
  }
}
