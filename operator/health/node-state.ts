import { RECENT_MS, type PodState } from '../probes/pod-probes.ts';

/** The probe results of one pod, used as evidence about the health of its node. */
export interface Witness {
  name: string;
  node: string | undefined;
  probe: PodState;
  /** The longest recent time for which the pod gave no answer, and then answered after all; 0 if there was none. */
  stalledMs: number;
  takenOut: boolean;
}

/** On a busy node, a silent pod gets this many times the node's longest stall in addition, before it is replaced. */
const STALLS_WAITED = 5;
/** However busy a node is, the time until a silent pod is replaced grows by this factor at most. */
const BUSY_PATIENCE = 6;
/**
 * The factor on the time until replacement for a pod that refuses connections, on any node. Usually the kubelet is
 * restarting its container, which takes minutes on a busy node.
 */
const RESTART_PATIENCE = 30;

/**
 * Measures how busy a pod's node is: the longest recent stall of a pod there, or the present silence of another pod
 * there. Present silence does not count on a dead node, on which no connection reaches any pod.
 * @param witnesses pods of any Deployment and node, with the pod itself
 */
export function longestStallOn({ name, node }: Pick<Witness, 'name' | 'node'>, witnesses: readonly Witness[]): number {
  const there = witnesses.filter((each) => each.node === node && each.probe.state !== 'unknown');
  const ended = Math.max(0, ...there.map(({ stalledMs, takenOut }) => (takenOut ? 0 : stalledMs)));
  if (there.every(({ probe }) => probe.state === 'silent' && !probe.reachable)) return ended;
  return Math.max(ended, ...there.filter((other) => other.name !== name).map(presentStallMs));
}

/**
 * Returns how long a pod has been stalled so far. A pod that never answers, for example behind a NetworkPolicy, says
 * nothing about its node, and neither does a pod that refuses connections.
 */
function presentStallMs({ takenOut, probe }: Witness): number {
  if (takenOut || probe.state !== 'silent' || probe.refuses) return 0;
  return probe.lifelessForMs < RECENT_MS ? probe.lifelessForMs : 0;
}

/**
 * Whether a pod has given no answer at all for long enough to be replaced.
 * @param nodeStallMs the result of `longestStallOn` for the pod
 */
export function isOverdue(probe: PodState, nodeStallMs: number, replaceAfterMs: number): boolean {
  if (probe.state !== 'silent') return false;
  if (probe.refuses) return probe.lifelessForMs >= replaceAfterMs * RESTART_PATIENCE;
  return probe.lifelessForMs >= Math.min(replaceAfterMs + STALLS_WAITED * nodeStallMs, replaceAfterMs * BUSY_PATIENCE);
}
