import { setTimeout as sleep } from 'node:timers/promises';
import type { Pausable } from '@tradewind/run/running-system/pause.ts';
import { kubectl, kubectlJson, type Cluster } from '../kubectl.ts';
import { disownPatchedFields } from './disown.ts';

/** The annotation that records a stopped Deployment's replica count, so that a later command can scale it up again. */
const REPLICAS_BEFORE = 'tradewind.dev/replicas-before-recover';
const OPERATOR = 'app.kubernetes.io/name=tradewind-operator';
export const SERVICES = 'app.kubernetes.io/component=service,app.kubernetes.io/part-of=tradewind';
const STOP_WITHIN_MS = 180_000;
const POLL_MS = 1_000;

interface Deployment {
  metadata: { name: string; annotations?: Record<string, string> };
  spec: { replicas?: number; selector: { matchLabels: Record<string, string> } };
}

/**
 * Pauses the services by scaling their Deployments to zero. The Kubernetes operator is stopped first, since it would
 * scale them up again.
 */
export function pauseDeployments(cluster: Cluster, signal: AbortSignal): Pausable {
  const list = async (selector: string) =>
    (await kubectlJson<{ items: Deployment[] }>(cluster, ['get', 'deployments', '--selector', selector])).items;
  const scale = ({ metadata: { name } }: Deployment, replicas: number, before: string | null) => {
    const patch = { metadata: { annotations: { [REPLICAS_BEFORE]: before } }, spec: { replicas } };
    return kubectl(cluster, ['patch', 'deployment', name, '--type', 'merge', '--patch', JSON.stringify(patch)]);
  };
  const stop = async (selector: string) => {
    const deployments = await list(selector);
    for (const each of deployments) await scale(each, 0, replicasBefore(each) ?? String(each.spec.replicas ?? 1));
    for (const each of deployments) await waitForNoPods(cluster, each, signal);
  };
  return {
    async pause() {
      await stop(OPERATOR);
      await stop(SERVICES);
    },
    async resume() {
      const all = [...(await list(SERVICES)), ...(await list(OPERATOR))];
      const stopped = all.filter((each) => replicasBefore(each) !== undefined);
      for (const each of stopped) await scale(each, Number(replicasBefore(each)), null);
      for (const { metadata } of stopped) await disownPatchedFields(cluster, 'deployment', metadata.name);
    },
  };
}

function replicasBefore({ metadata }: Deployment): string | undefined {
  return metadata.annotations?.[REPLICAS_BEFORE];
}

async function waitForNoPods(cluster: Cluster, { metadata, spec }: Deployment, signal: AbortSignal): Promise<void> {
  const selector = Object.entries(spec.selector.matchLabels).map(([label, value]) => `${label}=${value}`);
  const args = ['get', 'pods', '--selector', selector.join(), '--field-selector', 'status.phase=Running'];
  const hasPods = async () => (await kubectlJson<{ items: unknown[] }>(cluster, args)).items.length > 0;
  for (const end = Date.now() + STOP_WITHIN_MS; await hasPods(); await sleep(POLL_MS)) {
    signal.throwIfAborted();
    if (Date.now() > end)
      throw new Error(`${metadata.name} still has pods; pause whatever starts them again, such as KEDA or Argo CD`);
  }
}
