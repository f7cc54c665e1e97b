import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { kubectl, kubectlJson, type Cluster } from '@tradewind/kubernetes/kubectl.ts';
import { docker } from '@tradewind/run/compose/servers/docker.ts';
import { isSourceOf } from '../../../test/skaffold/build-context.ts';
import { pipeline, ROOT } from '../../../test/skaffold/config.ts';
import type { Artifact, Hook, Pipeline } from '../../../test/skaffold/pipeline.ts';
import { helmArgs, type Tags } from '../../../test/skaffold/release.ts';
import { syncOf, type Change, type Sync } from '../../../test/skaffold/sync.ts';
import { loadImages } from './images.ts';

const run = promisify(execFile);
/** The cluster that skaffold deploys to. */
export interface SkaffoldTarget extends Cluster {
  context: string;
}

/** Builds all images, tagged with their id as skaffold does for local clusters. @throws Error with docker's message */
export async function build({ build: { artifacts } }: Pipeline): Promise<Tags> {
  const tags: Tags = new Map();
  for (const {
    image,
    docker: { dockerfile, target },
  } of artifacts) {
    const args = ['build', '--quiet', '--file', dockerfile, ...(target === undefined ? [] : ['--target', target]), '.'];
    const { stdout } = await run('docker', args, {
      cwd: ROOT,
      env: { ...process.env, DOCKER_BUILDKIT: '1' },
    });
    const id = stdout.trim().replace('sha256:', '');
    await docker('tag', id, `${image}:${id}`);
    tags.set(image, id);
  }
  return tags;
}

/** Loads the built images into the nodes. */
export async function loadArtifacts(target: SkaffoldTarget, tags: Tags): Promise<void> {
  await loadImages(
    target,
    [...tags].map(([image, tag]) => `${image}:${tag}`),
  );
}

/**
 * Returns the pipeline that `skaffold dev` runs. If three RabbitMQ nodes or three Kafka brokers run,
 * values-failures.yaml is added, since the chart refuses fewer.
 */
export async function pipelineFor(target: SkaffoldTarget): Promise<Pipeline> {
  const config = pipeline();
  const replicas = ['--ignore-not-found', '--output', 'jsonpath={.spec.replicas}'];
  const sizes = ['statefulset/rabbitmq', 'kafkanodepool/brokers'].map((each) =>
    kubectl(target, ['get', each, ...replicas]),
  );
  if ((await Promise.all(sizes)).includes('3'))
    config.deploy.helm.releases[0]?.valuesFiles?.unshift('charts/platform/values-failures.yaml');
  return config;
}

/** Installs or upgrades the releases, between their hooks. @throws Error with helm's message */
export async function deploy(
  target: SkaffoldTarget,
  {
    deploy: {
      helm: { flags, hooks, releases },
    },
  }: Pipeline,
  tags: Tags,
): Promise<void> {
  const there = { cwd: ROOT, env: { ...process.env, SKAFFOLD_KUBE_CONTEXT: target.context } };
  const runHook = ({
    host: {
      command: [program = '', ...args],
    },
  }: Hook) => run(program, args, there);
  for (const hook of hooks.before) await runHook(hook);
  for (const release of releases) {
    const helm = (...args: string[]) =>
      run('helm', ['--kube-context', target.context, ...args], { ...there, maxBuffer: 64_000_000 });
    const command = await helm('get', 'all', '--namespace', release.namespace, release.name).then(
      () => 'upgrade' as const,
      () => 'install' as const,
    );
    await helm('dep', 'build', release.chartPath);
    await helm(...helmArgs(release, command, { flags, tags }));
  }
  for (const hook of hooks.after) await runHook(hook);
}

interface Pods {
  items: {
    metadata: { name: string; deletionTimestamp?: string };
    spec: { containers: { name: string; image: string }[] };
    status: { phase: string };
  }[];
}

/**
 * Copies changed files into the running containers of their images, by skaffold's sync rules.
 * @returns number of containers by image. @throws Error when a file has no rule: skaffold would rebuild
 */
export async function syncFiles(
  target: SkaffoldTarget,
  { build: { artifacts } }: Pipeline,
  tags: Tags,
  changes: Change[],
): Promise<Map<string, number>> {
  const { items } = await kubectlJson<Pods>(target, ['get', 'pods']);
  const running = items.filter(
    ({ metadata, status }) => status.phase === 'Running' && metadata.deletionTimestamp === undefined,
  );
  const counts = await Promise.all(
    artifacts.map(async (artifact) => {
      const own = changes.filter(({ file }) => isSourceOf(artifact.docker.dockerfile, file));
      if (own.length === 0) return [artifact.image, 0] as const;
      const plan = await planSync(artifact, `${artifact.image}:${tags.get(artifact.image)}`, own);
      const containers = running.flatMap(({ metadata, spec }) =>
        spec.containers.filter(({ image }) => image === plan.image).map(({ name }) => ({ pod: metadata.name, name })),
      );
      await Promise.all(containers.map(({ pod, name }) => applySync(target, ['exec', pod, '-c', name], plan)));
      return [artifact.image, containers.length] as const;
    }),
  );
  return new Map(counts);
}

async function planSync(artifact: Artifact, image: string, changes: Change[]): Promise<Sync & { image: string }> {
  const workdir = await docker('image', 'inspect', '--format', '{{.Config.WorkingDir}}', image);
  const plan = syncOf(artifact, changes, workdir);
  if (plan === 'rebuild')
    throw new Error(
      `${changes.map(({ file }) => file).join(', ')}: no rule, so ${artifact.image} would be built again`,
    );
  return { ...plan, image };
}

async function applySync(target: SkaffoldTarget, exec: string[], { write, remove }: Sync): Promise<void> {
  if (write.size > 0)
    await kubectl(target, [...exec, '-i', '--', 'tar', 'xmf', '-', '-C', '/', '--no-same-owner'], archive(write));
  if (remove.length > 0) await kubectl(target, [...exec, '--', 'rm', '-rf', '--', ...remove]);
}

/**
 * Creates a tar archive without entries for folders.
 * @param files texts by absolute path
 */
function archive(files: Map<string, string>): string {
  const staged = mkdtempSync(path.join(tmpdir(), 'tradewind-sync-'));
  try {
    for (const [file, text] of files) {
      mkdirSync(path.dirname(path.join(staged, file)), { recursive: true });
      writeFileSync(path.join(staged, file), text);
    }
    return execFileSync('tar', ['cf', '-', '-C', staged, ...[...files.keys()].map((file) => file.slice(1))], {
      encoding: 'utf8',
    });
  } finally {
    rmSync(staged, { recursive: true });
  }
}
