import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { toYaml } from './chart/yaml.ts';
import { valuesFilesOf } from './deploy.ts';
import { packToolkit } from './generate.ts';
import { programWorkloadsOf } from './programs.ts';
import type { Project } from './project.ts';
import { buildImages, tagOfNow, type BuildSettings } from './rollout/build.ts';
import { readOwnValues } from './rollout/own-values.ts';
import { planRollout, type Pins } from './rollout/plan.ts';
import { digestSources } from './rollout/sources.ts';
import { IMAGE_FOLDER, oneDatabaseWorkloadsOf, workloadsOf } from './workloads.ts';

const FILE = `${IMAGE_FOLDER}/images.yaml`;
const HEAD =
  '# `tradewind images` writes this file: the image of each workload, and a digest of the sources that it was built from.\n';
const NOT_PUSHED = '# These images were not pushed.\n';

export interface PublishSettings extends Pick<BuildSettings, 'platform' | 'push' | 'say'> {
  /** Default: `global.image.registry` of the values. */
  registry?: string;
  /** Default: the time. */
  tag?: string;
  /** Further files of Helm values. */
  values?: string[];
  /** Whether to build also for the workloads whose sources are unchanged. */
  all?: boolean;
}

/**
 * Builds and pushes images for the workloads whose sources have changed, and then writes each workload's tag to a file of
 * values. It needs no cluster.
 * @throws Error in one line. The file is unchanged then.
 */
export async function publishImages(
  project: Project,
  settings: PublishSettings,
): Promise<{ file: string; images: string[] }> {
  const { tag = tagOfNow(), all, platform, push } = settings;
  const registry = chooseRegistry(project, settings);
  const file = path.join(project.root, FILE);
  const released = readReleased(file, push);
  await packToolkit(project);
  // The values that switch workloads on may be known only to whoever installs the chart, so each workload gets an image.
  const workloads = [...workloadsOf(project), ...oneDatabaseWorkloadsOf(project), ...programWorkloadsOf(project)];
  const plan = planRollout({
    workloads,
    digests: await digestSources(project),
    released: all ? {} : released,
    registry,
    platform,
    tag,
  });
  if (plan.builds.length > 0 && Object.values(released).some((pin) => pin?.image?.tag === tag))
    throw new Error(
      `${FILE} has the tag ${tag} for other sources, and nodes would keep that image: choose a new --tag`,
    );
  const images = await buildImages(project, plan, { ...settings, registry, tag });
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, HEAD + (push ? '' : NOT_PUSHED) + toYaml({ global: { image: { registry } }, ...plan.pins }));
  return { file: FILE, images };
}

/** Images that were only built count for nothing when they are to be pushed. */
function readReleased(file: string, push: PublishSettings['push']): Pins {
  if (!existsSync(file) || (push && readFileSync(file, 'utf8').includes(NOT_PUSHED))) return {};
  return (readOwnValues([file])() ?? {}) as Pins;
}

function chooseRegistry(project: Project, { registry, values = [], push }: PublishSettings): string {
  const named =
    registry?.replace(/[^/]$/, '$&/') ?? readOwnValues(valuesFilesOf(project, values))('global', 'image', 'registry');
  if (typeof named === 'string' && named !== '') return named;
  if (!push) return '';
  throw new Error(
    'there is no registry to push to: name it with --registry, or in your values as global.image.registry',
  );
}
