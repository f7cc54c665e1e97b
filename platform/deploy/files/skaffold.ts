import { toYaml } from '../chart/yaml.ts';
import type { SkaffoldArtifact, SkaffoldConfig, SkaffoldProfile } from '../options.ts';
import type { Project } from '../project.ts';
import { imagesOf, serves, workloadsOf, type Image, type Workload } from '../workloads.ts';

const NAMESPACE = 'tradewind';
const RELEASE = '/deploy/helm/releases/0';

/** Generates the text of skaffold.yaml. */
export function skaffoldFile(project: Project): string {
  const config = skaffoldConfig(project);
  return (
    '# `skaffold dev` deploys the whole system to the cluster kind-tradewind, and again when a file is saved. `skaffold dev -p SERVICE --cleanup=false`\n' +
    '# does so for one service, in an installed release. The cluster needs Strimzi. With Helm 4, skaffold must be 2.19 or newer.\n' +
    toYaml(project.skaffold?.(config) ?? config, { anchors: true })
  );
}

function skaffoldConfig(project: Project): SkaffoldConfig {
  const { release: name, chart, values } = project;
  const workloads = workloadsOf(project);
  const release = {
    name,
    chartPath: chart,
    namespace: NAMESPACE,
    createNamespace: true,
    wait: true,
    valuesFiles: [values || `${chart}/values.yaml`],
    setValueTemplates: imageValues(workloads),
  };
  return {
    apiVersion: 'skaffold/v4beta13',
    kind: 'Config',
    metadata: { name },
    build: {
      tagPolicy: { inputDigest: {} },
      local: { push: false, useDockerCLI: true, useBuildkit: true },
      artifacts: imagesOf(workloads).map(toArtifact),
    },
    deploy: {
      kubeContext: 'kind-tradewind',
      statusCheckDeadlineSeconds: 600,
      helm: { flags: { install: ['--timeout=10m'], upgrade: ['--timeout=10m'] }, releases: [release] },
    },
    portForward: [
      { resourceType: 'service', resourceName: 'gateway', namespace: NAMESPACE, port: 8080, localPort: 8080 },
    ],
    resourceSelector: { deny: UNLABELLED },
    profiles: workloads.filter(serves).map(toProfile),
  };
}

/**
 * The fields that skaffold must not label with its run id, which in pod templates would roll all pods at each run.
 * Naming a kind here drops skaffold's own exceptions for it, so immutable volume claim templates are listed too.
 * Strimzi copies the labels of a Kafka to its pods.
 */
const UNLABELLED = [
  { groupKind: 'Deployment.apps', labels: ['.spec.template.metadata.labels'] },
  {
    groupKind: 'StatefulSet.apps',
    labels: ['.spec.template.metadata.labels', '.spec.volumeClaimTemplates.metadata.labels'],
  },
  { groupKind: 'Kafka.kafka.strimzi.io', labels: ['.*'] },
];

function toArtifact({ repository, dockerfile }: Image): SkaffoldArtifact {
  return { image: repository, docker: { dockerfile } };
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

/** Builds a skaffold profile that deploys one workload into an existing release, and keeps its other values. */
function toProfile(workload: Workload): SkaffoldProfile {
  return {
    name: workload.name,
    build: { artifacts: [toArtifact(workload.image)] },
    patches: [
      { op: 'add', path: '/deploy/helm/flags/upgrade/-', value: '--reset-then-reuse-values' },
      { op: 'remove', path: `${RELEASE}/valuesFiles` },
      { path: `${RELEASE}/setValueTemplates`, value: imageValues([workload]) },
    ],
  };
}
