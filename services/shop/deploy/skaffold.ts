import type { SkaffoldArtifact, SkaffoldConfig, SkaffoldProfile } from '@tradewind/deploy/options.ts';

const VALUES_FILES = '/deploy/helm/releases/0/valuesFiles';

/**
 * The files that skaffold syncs into running pods. A file goes to the images whose Dockerfiles copy it, and a changed
 * file without a rule would rebuild those.
 */
const sync = {
  manual: [
    'packages/**/*.ts',
    'services/**/*.ts',
    'platform/**/*.ts',
    'operator/**/*.ts',
    'platform/console/page/**/*.{tsx,css,html}',
    'services/shop/console/**/*.{tsx,css,json}',
    'packages/**/*.{html,js}',
    'services/shop/manifest.json',
    'platform/{cli/tradewind,node/choose,node/*.js,library/*/*.js,compose/**/*.conf,console/page/tsconfig.json}',
    'operator/tradewind-operator',
  ].map((src) => ({ src, dest: '.' })),
};

const onHost = (line: string) => ({ host: { command: ['sh', '-c', line] } });
const hooks = {
  before: [
    onHost('kubectl --context "$SKAFFOLD_KUBE_CONTEXT" apply --filename k8s/namespace.yaml'),
    // Helm installs a CRD with a new release only, and never upgrades it.
    onHost(
      'kubectl --context "$SKAFFOLD_KUBE_CONTEXT" apply --server-side --force-conflicts --filename charts/operator/crds',
    ),
  ],
  after: [onHost('scripts/grafana-login "$SKAFFOLD_KUBE_CONTEXT"')],
};

const monitoring = [
  { resourceName: 'prometheus-operated', port: 9090, localPort: 9090 },
  { resourceName: 'kube-prometheus-stack-grafana', port: 80, localPort: 3000 },
].map((forward) => ({ resourceType: 'service', namespace: 'monitoring', ...forward }));

/**
 * Creates the shop's `skaffold dev`: the values of the tour, and a saved file goes into the running pods without a
 * build.
 */
export function forDevelopment(config: SkaffoldConfig): object {
  const { build, deploy, portForward, profiles } = config;
  const valuesFiles = ['k8s/values/development.yaml', 'k8s/values/tour.yaml'];
  const releases = deploy.helm.releases.map((release) => ({ ...release, valuesFiles }));
  return {
    ...config,
    build: { ...build, artifacts: build.artifacts.map(withSync) },
    deploy: { ...deploy, helm: { ...deploy.helm, hooks, releases } },
    portForward: [...portForward, ...monitoring],
    profiles: [
      // This profile has three brokers, three RabbitMQ nodes and two replicas of each service, instead of the tour's
      // values.
      { name: 'failures', patches: [{ path: `${VALUES_FILES}/1`, value: 'charts/platform/values-failures.yaml' }] },
      // This profile runs the images of `make images` with the values of `make up`. They are read-only, so each change
      // is a new image.
      {
        name: 'production',
        build: { artifacts: build.artifacts },
        patches: [{ path: `${VALUES_FILES}/0`, value: 'charts/platform/values.yaml' }],
      },
      ...profiles.map(developOne),
    ],
  };
}

function withSync({ image, docker }: SkaffoldArtifact): object {
  return { image, docker: { ...docker, target: 'development' }, sync };
}

function developOne({ name, build, patches }: SkaffoldProfile): object {
  const value = { [`${name}.development`]: 'true', [`${name}.drain.drainMs`]: '0', [`${name}.minReadySeconds`]: '0' };
  return {
    name,
    build: { artifacts: build.artifacts.map(withSync) },
    patches: [...patches, { op: 'add', path: '/deploy/helm/releases/0/setValues', value }],
  };
}
