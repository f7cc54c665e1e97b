import type { Container, Deployment, Pod, Probe } from '../kubernetes/objects.ts';

const DEFAULT_CONTAINER = 'kubectl.kubernetes.io/default-container';
/** Container names of service mesh proxies. A pod template has them if they were injected manually. */
const PROXIES = new Set(['linkerd-proxy', 'istio-proxy', 'kuma-sidecar', 'consul-dataplane', 'envoy-sidecar', 'daprd']);

/** The settings by which a user selects the container to probe. */
export interface ContainerChoice {
  container?: string | undefined;
  port?: number | undefined;
}

export interface ChosenContainer {
  container: Container;
  /** How the container was chosen: by the resource, by the pod's annotation, by a guess, or as the only one. */
  by: 'field' | 'annotation' | 'guess' | 'only';
}

/**
 * Chooses the container that holds the application.
 * @returns undefined when the pod has no container of the name that `choice` gives
 */
export function chooseContainer(
  { metadata, spec }: Pod,
  deployment: Deployment,
  choice: ContainerChoice,
): ChosenContainer | undefined {
  const nativeSidecars = spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === 'Always') ?? [];
  const named = (name?: string) => [...spec.containers, ...nativeSidecars].find((each) => each.name === name);
  if (choice.container !== undefined) return chosen(named(choice.container), 'field');
  return (
    chosen(named(metadata.annotations?.[DEFAULT_CONTAINER]), 'annotation') ??
    chosen(guess(spec.containers, deployment, choice), spec.containers.length > 1 ? 'guess' : 'only')
  );
}

/** Returns the port of a probe that can be made over the network. */
export function portOf(probe: Probe | undefined): number | string | undefined {
  return (probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port;
}

function chosen(container: Container | undefined, by: ChosenContainer['by']): ChosenContainer | undefined {
  return container && { container, by };
}

/** Guesses the application's container. Each preference narrows the candidates down, unless none of them meets it. */
function guess(containers: Container[], deployment: Deployment, { port }: ContainerChoice): Container | undefined {
  const inTemplate = deployment.spec.template?.spec?.containers ?? [];
  const preferences: ((container: Container) => boolean)[] = [
    ({ ports = [] }) => ports.some(({ containerPort }) => containerPort === port),
    ({ name }) => inTemplate.some((each) => each.name === name),
    ({ name }) => !PROXIES.has(name),
    ({ name }) => name === deployment.metadata.name,
    ({ livenessProbe }) => portOf(livenessProbe) !== undefined,
    ({ readinessProbe }) => portOf(readinessProbe) !== undefined,
  ];
  return preferences.reduce((left, prefers) => (left.some(prefers) ? left.filter(prefers) : left), containers)[0];
}
