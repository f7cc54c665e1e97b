import type { PodState } from '../probes/pod-probes.ts';

/** The probe results of one pod, used as evidence about the health of its node. */
export interface Witness {
  name: string;
  node: string | undefined;
  probe: PodState;
  /** How long ago the pod, while it counted as silent, last answered a probe after all, which proved it only slow. */
  slowAgoMs: number | undefined;
  takenOut: boolean;
}

/**
 * - `dead`: no connection reaches any pod there.
 * - `busy`: a pod there proved to be slow a short while ago, or another pod there has fallen silent meanwhile.
 * - `well`: nothing says that the node is at fault.
 */
export type NodeState = 'dead' | 'busy' | 'well';

const BUSY_FOR_MS = 60_000;
/** On a busy node, the time until an unresponsive pod is replaced is multiplied by this factor. */
const BUSY_PATIENCE = 6;
/**
 * The factor on the time until replacement for a pod that refuses connections, on any node. Usually the kubelet is
 * restarting its container, which takes minutes on a busy node.
 */
const RESTART_PATIENCE = 30;

/**
 * Judges whether a pod's node is dead, busy or well, from the probes of all pods on it.
 * @param witnesses pods of any Deployment and node, with the pod itself
 */
export function judgeNode({ name, node }: Pick<Witness, 'name' | 'node'>, witnesses: readonly Witness[]): NodeState {
  const there = witnesses.filter((each) => each.node === node && each.probe.state !== 'unknown');
  if (there.some(({ slowAgoMs = Infinity }) => slowAgoMs < BUSY_FOR_MS)) return 'busy';
  if (there.length > 0 && there.every(({ probe }) => probe.state === 'silent' && !probe.reachable)) return 'dead';
  return there.some((other) => other.name !== name && fellSilentLately(other)) ? 'busy' : 'well';
}

/**
 * Whether a pod stopped answering recently. A pod that never answered, for example behind a NetworkPolicy, says nothing
 * about its node.
 */
function fellSilentLately({ takenOut, probe }: Witness): boolean {
  return !takenOut && probe.state === 'silent' && probe.lifelessForMs < BUSY_FOR_MS;
}

/** Whether a pod has given no answer at all for long enough to be replaced. */
export function isOverdue(probe: PodState, node: NodeState, replaceAfterMs: number): boolean {
  if (probe.state !== 'silent') return false;
  const patience = probe.refuses ? RESTART_PATIENCE : node === 'busy' ? BUSY_PATIENCE : 1;
  return probe.lifelessForMs >= replaceAfterMs * patience;
}
