import { kubectl, kubectlJson } from '@tradewind/kubernetes/kubectl.ts';
import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import type { Stage } from './stage.ts';

const POD = 'gateway-of-the-tour';
/** The pod ends by itself if the tour is killed. */
const LONGEST_SECONDS = 600;

interface PodTemplate {
  metadata: object;
  spec: { containers: [{ env: { name: string }[] }] };
}

/**
 * Starts one more gateway with other settings, so that a step changes nothing of the installation. The operator never makes it
 * active, since no Deployment owns it. Disposing deletes it.
 */
export async function startGateway(
  { cluster, progress }: Stage,
  settings: Record<string, string>,
): Promise<AsyncDisposable & { origin: string }> {
  const told = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
  progress.say(`Starting a further gateway with ${told.join(' ')}…`);
  const deployment = await kubectlJson<{ spec: { template: PodTemplate } }>(cluster, ['get', 'deployment', 'gateway']);
  const remove = () => kubectl(cluster, ['delete', 'pod', POD, '--ignore-not-found', '--now']);
  await remove();
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(async () => void (await remove()));
  await kubectl(cluster, ['create', '--filename', '-'], JSON.stringify(toPod(deployment.spec.template, settings)));
  await kubectl(cluster, ['wait', '--for=condition=Ready', '--timeout=120s', `pod/${POD}`]);
  const forward = await openPortForward(cluster, `pod/${POD}`, 8080);
  cleanUp.defer(() => forward.close());
  const kept = cleanUp.move();
  return { origin: forward.origin, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

function toPod({ metadata, spec }: PodTemplate, settings: Record<string, string>): object {
  const [container] = spec.containers;
  const env = [
    ...container.env.filter(({ name }) => !(name in settings)),
    ...Object.entries(settings).map(([name, value]) => ({ name, value })),
  ];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...metadata, name: POD },
    spec: {
      ...spec,
      containers: [{ ...container, env }],
      topologySpreadConstraints: [],
      activeDeadlineSeconds: LONGEST_SECONDS,
    },
  };
}
