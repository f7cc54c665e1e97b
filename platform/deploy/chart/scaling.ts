import type { ServiceManifest } from '@tradewind/core/systems/runtime/manifest.ts';
import { toYaml } from './yaml.ts';

/** The operator never takes out the only pod of a service. */
const MIN_REPLICAS = 2;
const MAX_REPLICAS = 4;
/** The most signals that a ResilientService accepts. */
const MAX_SIGNALS = 64;
const COMMANDS_PER_REPLICA = 10;

type Consumer = Pick<ServiceManifest, 'name' | 'queues' | 'sources'> & { groups: readonly { name: string }[] };

/**
 * Renders values-scaling.yaml. The operator heals the gateway and each service, and scales a service by each of its
 * queues and consumer groups.
 */
export function scalingValues(services: readonly Consumer[], { partOf }: { partOf?: string } = {}): string {
  const scaled = services.filter((each) => signalsOf(each).length > 0);
  const specOf = (service: Consumer) => ({
    health: {},
    ...(scaled.includes(service) && {
      minReplicas: MIN_REPLICAS,
      maxReplicas: MAX_REPLICAS,
      signals: signalsOf(service).slice(0, MAX_SIGNALS),
    }),
  });
  const specs = Object.fromEntries(services.map((each) => [each.name, specOf(each)]));
  return [
    '# An operator replaces pods that hang, and sets the number of pods by the records and commands that wait (docs/operate/operator.md).',
    '# It replaces a pod only if there are two, so give `replicas` to the gateway and to a service without signals. Kubernetes restarts a single pod.',
    ...scalingWarnings(services).map((line) => `# ${line}`),
    toYaml({
      resilience: { enabled: true, services: { ...(partOf === undefined && { gateway: { health: {} } }), ...specs } },
      ...Object.fromEntries(scaled.map(({ name }) => [name, { replicas: null, scaledElsewhere: true }])),
    }),
  ].join('\n');
}

/** Names the queues and groups for which values-scaling.yaml has no room, in one line for each service. */
export function scalingWarnings(services: readonly Consumer[]): string[] {
  return services.flatMap((service) => {
    const { name, queues } = service;
    const left = [...queues, ...groupsOf(service)].slice(MAX_SIGNALS);
    if (left.length === 0) return [];
    return `${name} is not scaled by ${left.join(', ')}, since a service has at most ${MAX_SIGNALS} signals: choose them in values-scaling.yaml`;
  });
}

/** The group of a source is left out, since its topic may be on a cluster that the operator does not reach. */
function groupsOf({ groups, sources = [] }: Consumer): string[] {
  return groups.map(({ name }) => name).filter((name) => !sources.some(({ group }) => group === name));
}

function signalsOf(service: Consumer): object[] {
  return [
    ...service.queues.map((queue) => ({ queueDepth: { queue, perReplica: COMMANDS_PER_REPLICA } })),
    ...groupsOf(service).map((group) => ({ kafkaLag: { group, targetDelay: '5s' } })),
  ];
}
