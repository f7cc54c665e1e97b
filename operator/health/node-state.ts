import { RECENT_MS } from '../probes/peaks.ts';
import type { PodState } from '../probes/pod-probes.ts';

/** The probe results of one pod, used as evidence about the health of its node. */
export interface Witness {
  name: string;
  node: string | undefined;
  probe: PodState;
  /** The longest recent time for which the pod gave no answer, and then answered after all; 0 if there was none. */
  stalledMs: number;
  /** The longest time that the pod recently took to answer a probe. */
  slowestAnswerMs: number;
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
/** A pod counts as slow if an answer took this share of the time after which it would be silent. */
const SLOW_SHARE = 1 / 3;
/** One slow pod says nothing about its node, so this many are needed. */
const SEVERAL = 2;
/** A busy node explains a silence of this many times the delay that its pods share. */
const DELAYS_EXPLAINED = 10;
/** No longer silence is put down to a busy node, so that the pods of a frozen node still leave the traffic. */
const MAX_EXPLAINED_MS = 10_000;

/**
 * Measures how busy a pod's node is: the longest recent stall of a pod there, or the present silence of another pod
 * there. Present silence does not count on a dead node, on which no connection reaches any pod.
 * @param witnesses pods of any Deployment and node, with the pod itself
 */
export function longestStallOn({ name, node }: Pick<Witness, 'name' | 'node'>, witnesses: readonly Witness[]): number {
  const there = witnessesOn(node, witnesses);
  const ended = Math.max(0, ...there.map(({ stalledMs, takenOut }) => (takenOut ? 0 : stalledMs)));
  if (there.every(isUnreachable)) return ended;
  return Math.max(ended, ...there.filter((other) => other.name !== name).map(presentStallMs));
}

/**
 * Whether a pod's silence is explained by a busy machine: two other pods of its node are slow too, or most pods of all
 * nodes, as when the nodes are containers on one laptop.
 * Suspending such a pod would only move its requests to others that are as slow.
 * @param witnesses pods of any Deployment and node, with the pod itself
 */
export function isSlowedByNode(
  { name, node, probe }: Witness,
  witnesses: readonly Witness[],
  silentForMs: number,
): boolean {
  if (probe.state !== 'silent' || probe.refuses || witnessesOn(node, witnesses).every(isUnreachable)) return false;
  const others = witnesses.filter((each) => each.name !== name && !each.takenOut && each.probe.state !== 'unknown');
  const most = Math.max(SEVERAL, Math.floor(others.length / 2) + 1);
  const sharedMs = Math.max(delaySharedBy(SEVERAL, witnessesOn(node, others)), delaySharedBy(most, others));
  if (sharedMs < silentForMs * SLOW_SHARE) return false;
  return probe.lifelessForMs < Math.min(sharedMs * DELAYS_EXPLAINED, MAX_EXPLAINED_MS);
}

/** Returns the longest delay that this many of the pods have had recently; 0 if there are fewer pods. */
function delaySharedBy(count: number, pods: readonly Witness[]): number {
  const delays = pods.map((each) => Math.max(each.slowestAnswerMs, presentStallMs(each)));
  return delays.sort((a, b) => b - a)[count - 1] ?? 0;
}

function witnessesOn(node: Witness['node'], witnesses: readonly Witness[]): Witness[] {
  return witnesses.filter((each) => each.node === node && each.probe.state !== 'unknown');
}

function isUnreachable({ probe }: Witness): boolean {
  return probe.state === 'silent' && !probe.reachable;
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
