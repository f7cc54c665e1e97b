import { existsSync } from 'node:fs';
import path from 'node:path';
import { toYaml, type Values } from '../chart/yaml.ts';
import type { SkaffoldArtifact, SkaffoldConfig, SkaffoldProfile } from '../options.ts';
import { programWorkloadsOf } from '../programs.ts';
import type { Project } from '../project.ts';
import { readOwnValues, runsServices, type ValueReader } from '../rollout/own-values.ts';
import { readTemplate } from '../toolkit.ts';
import { imagesOf, serves, type Image, type Workload } from '../workloads.ts';
import type { GeneratedFile } from './decide.ts';
import {
  developedWorkloadsOf,
  developmentValues,
  developmentValuesFile,
  developmentValuesPath,
} from './development.ts';
import { CLUSTER_VALUES, deployHooks, syncOf, type Sync } from './skaffold-hooks.ts';

const NAMESPACE = 'tradewind';
const RELEASE = '/deploy/helm/releases/0';
const STAGE = 'development';
const PRODUCTION = 'production';

/**
 * Generates skaffold.yaml and the files that it needs.
 * @param readDockerfile returns a Dockerfile's text. One that the user has edited may lack the stage for development.
 */
export function skaffoldFiles(project: Project, readDockerfile: (file: string) => string): GeneratedFile[] {
  const hasStage = ({ dockerfile }: Image) =>
    new RegExp(`^FROM .* AS ${STAGE}\\s*$`, 'im').test(readDockerfile(dockerfile));
  const sync =
    isEnabled(project) && imagesOf(developedWorkloadsOf(project)).every(hasStage)
      ? syncOf(project, NAMESPACE)
      : undefined;
  const config = skaffoldConfig(project, sync);
  const text =
    '# `skaffold dev` deploys the whole system to the cluster of `tradewind cluster up`, and follows each file that you save. It forwards the gateway,\n' +
    '# and by its last hook Grafana and Prometheus. `skaffold dev -p SERVICE --cleanup=false` develops one service, in an installed release.\n' +
    (sync
      ? ''
      : `# No file is synced. That needs the Dockerfile's stage \`${STAGE}\`, and development.enabled in deploy.config.ts.\n`) +
    toYaml(project.skaffold?.(config) ?? config, { anchors: true });
  return [
    { path: 'skaffold.yaml', edits: 'kept', text },
    { path: 'skaffold.env', edits: 'kept', text: readTemplate('skaffold.env') },
    developmentValuesFile(project),
  ];
}

/** Whether to sync files and run hooks. A project that changes the configuration or the images itself must ask for that. */
function isEnabled({ development, skaffold, imagePerService }: Project): boolean {
  return development.enabled ?? !(skaffold ?? imagePerService);
}

function skaffoldConfig(project: Project, sync?: Sync): SkaffoldConfig {
  const { release: name, chart, values, development } = project;
  const programs = programWorkloadsOf(project);
  const workloads = [...developedWorkloadsOf(project), ...programs];
  const own = [...(values ? [values] : []), ...development.moreValues];
  const valueAt = readPresentValues(project, own);
  const hasConsole = runsServices(valueAt) && valueAt('gateway', 'settings', 'CONSOLE_URL') !== '';
  const hooks = isEnabled(project) && deployHooks(project, NAMESPACE, hasConsole);
  const flags = ['--timeout=10m', ...(hooks ? [`--values=${CLUSTER_VALUES}`] : [])];
  const release = {
    name,
    chartPath: chart,
    namespace: NAMESPACE,
    createNamespace: true,
    wait: true,
    valuesFiles: [...(sync ? [developmentValuesPath(project)] : []), ...own],
    setValueTemplates: imageValues(workloads),
  };
  const profiles = [
    ...workloads.filter(serves).map((workload) => toProfile(project, workload, sync)),
    ...programs.map((workload) => toProfile(project, workload)),
  ];
  const needsProduction = sync && !profiles.some((profile) => profile.name === PRODUCTION);
  return {
    apiVersion: 'skaffold/v4beta13',
    kind: 'Config',
    metadata: { name },
    build: {
      tagPolicy: { inputDigest: {} },
      local: { push: false, useDockerCLI: true },
      artifacts: toArtifacts(workloads, sync),
    },
    deploy: {
      kubeContext: 'kind-tradewind',
      statusCheckDeadlineSeconds: 600,
      helm: {
        flags: { install: [...flags], upgrade: [...flags] },
        ...(hooks && { hooks }),
        releases: [release],
      },
    },
    portForward: [
      {
        resourceType: 'service',
        resourceName: runsServices(valueAt) ? 'gateway' : 'serve',
        namespace: NAMESPACE,
        port: 8080,
        localPort: 8080,
      },
    ],
    resourceSelector: RESOURCE_SELECTOR,
    profiles: [...(needsProduction ? [productionProfile(workloads)] : []), ...profiles],
  };
}

/**
 * skaffold must not put its run id into pod templates, which would roll all pods at each run. So it may label only the workloads
 * themselves. A rule under `deny` would also hide their images from skaffold, which then prints no log of their pods.
 * Strimzi copies the labels of a Kafka to its pods.
 */
const RESOURCE_SELECTOR = {
  allow: ['Deployment.apps', 'StatefulSet.apps'].map((groupKind) => ({
    groupKind,
    image: ['.*'],
    labels: ['.metadata.labels'],
    podSpec: ['.*'],
  })),
  deny: [{ groupKind: 'Kafka.kafka.strimzi.io', labels: ['.*'] }],
};

function readPresentValues({ root }: Project, files: string[]): ValueReader {
  return readOwnValues(files.map((file) => path.resolve(root, file)).filter((file) => existsSync(file)));
}

/**
 * skaffold runs a hook once for each image that has the saved file. The tools' image has all files, so it alone gets the hooks. It comes
 * first, so that a file is shared with new pods before it is copied to any running pod.
 */
function toArtifacts(workloads: Workload[], sync?: Sync): SkaffoldArtifact[] {
  const tools = workloads.find(({ kind }) => kind === 'tool')?.image.repository;
  const ofOthers = sync && tools !== undefined ? { manual: sync.manual } : sync;
  const rank = ({ repository }: Image) => (repository === tools ? 0 : 1);
  const images = imagesOf(workloads).toSorted((one, other) => rank(one) - rank(other));
  return images.map(({ repository, dockerfile, context }) => {
    // Nothing would restart a program after a sync, so a saved file builds its image again.
    if (context !== undefined) return { image: repository, context, docker: { dockerfile: 'Dockerfile' } };
    return {
      image: repository,
      docker: { dockerfile, ...(sync && { target: STAGE }) },
      ...(sync && { sync: repository === tools ? sync : ofOthers }),
    };
  });
}

function imageValues(workloads: Workload[]): Record<string, string> {
  return Object.fromEntries(
    workloads.flatMap(({ name, image }) => {
      const variable = image.repository.replaceAll(/\W/g, '_');
      return [
        [`${name}.image.repository`, `{{.IMAGE_REPO_${variable}}}`],
        [`${name}.image.tag`, `{{.IMAGE_TAG_${variable}}}`],
      ];
    }),
  );
}

/** Builds the profile with the read-only images of production. The commands that watch no files choose it by themselves. */
function productionProfile(workloads: Workload[]): SkaffoldProfile {
  return {
    name: PRODUCTION,
    activation: [{ command: '^(build|run|deploy|render)$' }],
    build: { artifacts: toArtifacts(workloads) },
    patches: [{ op: 'remove', path: `${RELEASE}/valuesFiles/0` }],
  };
}

/** Builds a skaffold profile that deploys one workload into an existing release, and keeps its other values. */
function toProfile(project: Project, workload: Workload, sync?: Sync): SkaffoldProfile {
  const settings = sync && Object.fromEntries(toSettings(workload.name, developmentValues(project, workload)));
  return {
    name: workload.name,
    build: { artifacts: toArtifacts([workload], sync) },
    patches: [
      { op: 'add', path: '/deploy/helm/flags/upgrade/-', value: '--reset-then-reuse-values' },
      { op: 'add', path: `${RELEASE}/valuesFiles`, value: [] },
      { path: `${RELEASE}/setValueTemplates`, value: imageValues([workload]) },
      ...(sync ? [{ op: 'add', path: `${RELEASE}/setValues`, value: settings }] : []),
    ],
  };
}

/** Flattens a value into the keys and texts that Helm's `--set` takes. */
function toSettings(key: string, value: unknown): [string, string][] {
  if (Array.isArray(value)) return [[key, `{${value.join(',')}}`]];
  if (typeof value !== 'object') return [[key, JSON.stringify(value)]];
  return Object.entries(value as Values).flatMap(([name, each]) => toSettings(`${key}.${name}`, each));
}
