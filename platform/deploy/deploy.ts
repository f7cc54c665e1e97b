import path from 'node:path';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { readPlacement } from '@tradewind/kubernetes/placement.ts';
import { startFirstBackups } from '@tradewind/kubernetes/postgres/back-up.ts';
import { checkGeneration } from '@tradewind/kubernetes/postgres/generation.ts';
import { readClusters, type PostgresCluster } from '@tradewind/kubernetes/postgres/resources.ts';
import { untilSettled } from '@tradewind/kubernetes/postgres/settle.ts';
import { describeMissing, findMissing, readReleases } from '@tradewind/kubernetes/releases.ts';
import { describeSingleNode, findSingleNodes } from '@tradewind/kubernetes/single-nodes.ts';
import { ensureKindCluster } from './cluster/kind.ts';
import { prepareCluster } from './cluster/prepare.ts';
import { packToolkit } from './generate.ts';
import { programWorkloadsOf } from './programs.ts';
import type { Project } from './project.ts';
import { buildImages, tagOfNow } from './rollout/build.ts';
import { findUnreadyPods, helm, identifyCluster, loadImages, type Say, type TargetCluster } from './rollout/cluster.ts';
import { readOwnValues, runsServices, usesOperator, type ValueReader } from './rollout/own-values.ts';
import { planRollout, type Pins } from './rollout/plan.ts';
import { findPlatform } from './rollout/platform.ts';
import { ProgramFailed, runProgram } from './rollout/programs.ts';
import { digestSources } from './rollout/sources.ts';
import { oneDatabaseWorkloadsOf, workloadsOf, type Workload } from './workloads.ts';

const PROGRESS_EVERY_MS = 15_000;

export interface DeploySettings {
  cluster: Cluster;
  /** Further files of Helm values, which override the project's own. */
  values: string[];
  /** Whether to build every image, and replace every pod that runs one. */
  all: boolean;
  /** The platforms to build for. Default: that of the cluster's nodes. */
  platform?: string | undefined;
  /** Whether to run the Jobs of migration, and wait for the pods. */
  waits: boolean;
  timeoutMs: number;
  say: Say;
  /** Called before the first build. Its signal ends a build, a push, or the wait for the pods. */
  interrupted?: () => AbortSignal;
}

export interface Deployed {
  context: string;
  namespace: string;
  release: string;
  /** The images that were built. */
  images: string[];
  /** The workloads that were rolled to a new image. */
  rolled: string[];
  /** Set if the release has no separate services, only the Deployment `serve`. */
  oneDatabase?: true;
}

/** The error for a release that Helm began to change, and that did not become ready. */
export class RolloutFailed extends Error {
  override readonly name = 'RolloutFailed';
}

/**
 * Brings a project's generated chart into a cluster, with new images for the workloads whose sources have changed.
 * @throws RolloutFailed, or an Error in one line before the release has changed
 */
export async function deploy(project: Project, settings: DeploySettings): Promise<Deployed> {
  const { say } = settings;
  const files = valuesFilesOf(project, settings.values);
  const valueAt = readOwnValues(files);
  const cluster = await identifyCluster(settings.cluster);
  const registry = registryOf(cluster, valueAt);
  const chart = path.join(project.root, project.chart);
  const values = files.flatMap((file) => ['--values', file]);
  await Promise.all([checkValues(project, chart, values), packToolkit(project)]);
  if (cluster.kind !== undefined && project.system.partOf === undefined)
    await ensureKindCluster(project.root, cluster.kind, { say, isStrict: false });
  const defaults = await prepareCluster(project, { cluster, valueAt, say });
  const [tag, platform] = [tagOfNow(), settings.platform ?? (await findPlatform(cluster, valueAt, say))];
  const plan = planRollout({
    workloads: installedWorkloads(project, valueAt),
    digests: await digestSources(project),
    released: settings.all ? {} : await readReleasedValues(project, cluster),
    registry,
    platform,
    tag,
  });
  const signal = settings.interrupted?.();
  const images = await buildImages(project, plan, {
    registry,
    tag,
    platform,
    push: cluster.kind === undefined,
    say,
    signal,
  });
  if (cluster.kind !== undefined && images.length > 0) {
    say(`Loading into the nodes of ${cluster.kind}`);
    await loadImages(cluster.kind, images);
  }
  say(`Deploying the release ${project.release}; new images for: ${plan.rolled.join(', ') || 'nothing'}`);
  // The user's values come last, so that an image tag of theirs wins.
  const upgrade = ['upgrade', '--install', project.release, chart, '--values', '-', ...values];
  const before = await readClusters(cluster).catch(() => []);
  await rollOut(cluster, upgrade, { ...settings, signal, input: JSON.stringify({ ...defaults, ...plan.pins }) });
  await sayWhoIsMissing(cluster, say);
  await awaitSwitchover(before, { ...settings, cluster });
  await checkBackups(valueAt, { ...settings, cluster });
  await warnOfSingleNodes({ ...settings, cluster });
  return {
    context: cluster.context,
    namespace: cluster.namespace,
    release: project.release,
    images,
    rolled: plan.rolled,
    ...(!runsServices(valueAt) && { oneDatabase: true }),
  };
}

async function awaitSwitchover(before: PostgresCluster[], settings: DeploySettings): Promise<void> {
  const { cluster, waits, say } = settings;
  if (!waits) return;
  const signal = limitOf(settings);
  let last = '';
  const show = (line: string) => {
    const state = line.replace(/, \d+ s$/, '');
    if (state !== last) say(`  ${(last = state)}`);
  };
  await untilSettled(cluster, before, { signal, say, show }).catch((error: Error) => {
    const cause = signal.aborted ? last : error.message;
    say(`Warning: PostgreSQL has not finished its change, so writes may still pause: ${cause}.`);
  });
}

async function warnOfSingleNodes({ cluster, waits, say }: DeploySettings): Promise<void> {
  const found = waits ? await readPlacement(cluster).then(findSingleNodes, () => []) : [];
  for (const each of found) say(`Warning: ${describeSingleNode(each)}`);
}

function limitOf({ timeoutMs, interrupted }: DeploySettings): AbortSignal {
  return AbortSignal.any([AbortSignal.timeout(timeoutMs), ...(interrupted ? [interrupted()] : [])]);
}

/** Warns of a PostgreSQL that was not restored whole, and sees to the first backup after a bucket was named. */
async function checkBackups(valueAt: ValueReader, settings: DeploySettings): Promise<void> {
  const { cluster, waits, say } = settings;
  if (!waits || !valueAt('postgres', 'backups', 'bucket')) return;
  for (const each of await readClusters(cluster).catch(() => [])) {
    const fault = await checkGeneration(cluster, each);
    if (fault) say(`Warning: the PostgreSQL cluster ${each.name} ${fault}`);
  }
  const signal = limitOf(settings);
  await startFirstBackups(cluster, { signal, say, show: () => undefined }).catch((error: Error) => {
    const cause = signal.aborted ? 'its cluster is not ready' : error.message;
    say(`Warning: PostgreSQL has no backup yet: ${cause}. Run \`tradewind backup\` later.`);
  });
}

async function sayWhoIsMissing(cluster: Cluster, say: Say): Promise<void> {
  // The release is ready by now, so a failed look must not fail the command.
  for (const line of describeMissing(findMissing(await readReleases(cluster).catch(() => [])))) say(line);
}

/** Lists the values files to pass to Helm: the project's own, then the given ones. */
export function valuesFilesOf({ root, values }: Project, more: string[]): string[] {
  return [...(values === false ? [] : [path.join(root, values)]), ...more.map((file) => path.resolve(file))];
}

function installedWorkloads(project: Project, valueAt: ValueReader): Workload[] {
  const separate = workloadsOf(project).filter(({ name }) => name !== 'tradewind-operator' || usesOperator(valueAt));
  return [
    ...(runsServices(valueAt) ? separate : []),
    ...(valueAt('runAs', 'oneDatabase') === true ? oneDatabaseWorkloadsOf(project) : []),
    ...programWorkloadsOf(project),
  ];
}

function registryOf({ kind, context }: TargetCluster, valueAt: ValueReader): string {
  const registry = valueAt('global', 'image', 'registry');
  if (typeof registry === 'string' && registry !== '') return registry;
  if (kind !== undefined) return '';
  throw new Error(`${context} pulls its images from a registry: name it in your values, as global.image.registry`);
}

/** Validates the values, so that a mistake shows before any image is built. */
async function checkValues({ release }: Project, chart: string, values: string[]): Promise<void> {
  await runProgram('helm', ['dependency', 'update', '--skip-refresh', chart]);
  await runProgram('helm', ['template', release, chart, '--kube-version', '1.34.0', ...values]);
}

async function readReleasedValues({ release }: Project, cluster: TargetCluster): Promise<Pins> {
  try {
    return (JSON.parse(await helm(cluster, ['get', 'values', release, '--output', 'json'])) as Pins | null) ?? {};
  } catch (error) {
    if (error instanceof ProgramFailed && error.output.includes('release: not found')) return {};
    throw error;
  }
}

async function rollOut(
  cluster: TargetCluster,
  upgrade: string[],
  {
    input,
    signal,
    waits,
    timeoutMs,
    say,
  }: Pick<DeploySettings, 'waits' | 'timeoutMs' | 'say'> & { input: string; signal: AbortSignal | undefined },
): Promise<void> {
  const progress = setInterval(() => {
    void findUnreadyPods(cluster).then((pods) => pods.length > 0 && say(`  waiting for ${pods.join(', ')}`));
  }, PROGRESS_EVERY_MS);
  try {
    const wait = waits ? ['--wait', '--wait-for-jobs'] : ['--no-hooks'];
    const notes = await helm(cluster, [...upgrade, ...wait, '--timeout', `${timeoutMs}ms`], { input, signal });
    for (const paragraph of notes.split('\n\n')) if (paragraph.startsWith('WARNING: ')) say(paragraph);
  } catch (cause) {
    const pods = await findUnreadyPods(cluster);
    const hint = pods.length > 0 ? `; not ready: ${pods.join(', ')}; \`kubectl logs\` says why` : '';
    throw new RolloutFailed(`${(cause as Error).message}${hint}`, { cause });
  } finally {
    clearInterval(progress);
  }
}
