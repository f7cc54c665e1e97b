import type { PodState } from '../probes/pod-probes.ts';

export interface PlacedPod {
  node: string | undefined;
  /** How long the pod has waited for its node's kubelet; undefined once the kubelet has picked it up. */
  ignoredForMs: number | undefined;
  probe: PodState;
}

/**
 * How long a new pod may wait for its kubelet before it counts as stranded. The wait is longer if the node still
 * answers connections, since it may only be busy.
 */
const PATIENCE_MS = { unreachable: 1_000, reachable: 30_000 };

/**
 * Finds pods that will never start because their node seems dead: every pod that ran there is silent. The scheduler
 * learns of a dead node only after 40 s.
 * @param takenOut pods that were detached from the Deployment before. The more of them were stranded too, the longer
 *   the next pod may wait.
 */
export function findStranded<Placed extends PlacedPod>(
  pods: readonly Placed[],
  takenOut: readonly PlacedPod[],
): Placed[] {
  const patienceWith = (node: string) => {
    const probes = [...pods, ...takenOut].filter((each) => each.node === node).map(({ probe }) => probe);
    const silent = probes.filter((probe) => probe.state === 'silent');
    if (silent.length === 0 || probes.some(({ state }) => state === 'answers')) return Infinity;
    return PATIENCE_MS[silent.some(({ reachable }) => reachable) ? 'reachable' : 'unreachable'];
  };
  const before = takenOut.filter(({ ignoredForMs }) => ignoredForMs !== undefined).length;
  return pods.filter(
    ({ node, ignoredForMs }) =>
      node !== undefined && ignoredForMs !== undefined && ignoredForMs >= patienceWith(node) * (1 + before),
  );
}
