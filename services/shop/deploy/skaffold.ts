import type { SkaffoldConfig } from '@tradewind/deploy/options.ts';

const VALUES_FILES = '/deploy/helm/releases/0/valuesFiles';

/** Adds the shop's profile `failures`, and keeps its profile `production` to those who name it. */
export function withShopProfiles(config: SkaffoldConfig): object {
  // This profile has three brokers, three RabbitMQ nodes and two replicas of each service, instead of the tour's values.
  const failures = {
    name: 'failures',
    patches: [{ path: `${VALUES_FILES}/1`, value: 'charts/platform/values-failures.yaml' }],
  };
  // The first file is replaced and not removed, so that `failures` still finds the second.
  const patches = [{ path: `${VALUES_FILES}/0`, value: 'charts/platform/values.yaml' }];
  const profiles = config.profiles.map((each) =>
    each.name === 'production' ? { name: each.name, build: each.build, patches } : each,
  );
  // The generated hooks run the command line, which a fresh clone must install first.
  config.deploy.helm.hooks?.before.unshift({ host: { command: ['scripts/install', 'production'] } });
  return { ...config, profiles: [failures, ...profiles] };
}
