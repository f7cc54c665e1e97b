import type { PodState, Silence } from '../probes/pod-probes.ts';

export interface AskedPod {
  name: string;
  /**
   * Whether the pod gets traffic. `suspended` means that the kubelet finds it ready, but the operator marked it not
   * ready.
   */
  traffic: 'serves' | 'suspended' | 'unready';
  probe: PodState;
}

export interface JudgedPod extends AskedPod {
  /** Whether the pod has given no answer at all for long enough to be replaced. */
  overdue: boolean;
  /** Whether the pod misses the probe timeout, but still answers late. */
  answersLate: boolean;
  maySuspend: boolean;
  /** Whether a suspended pod that answers has waited long enough to return. */
  mayReturn: boolean;
}

export type SilentPod<Asked extends AskedPod> = Asked & { probe: Silence };

export function isSilent<Asked extends AskedPod>(pod: Asked): pod is SilentPod<Asked> {
  return pod.probe.state === 'silent';
}

interface Standing<Judged extends JudgedPod> {
  /** The pods that belong to the Deployment. */
  pods: readonly Judged[];
  /** The Deployment's desired number of replicas. */
  replicas: number;
  /** The number of unhealthy pods that were taken out (detached from the Deployment) and are not deleted yet. */
  takenOut: number;
}

interface Measures<Judged extends JudgedPod> {
  /** Pods to return to the traffic. This is done first, because the other measures rely on these pods serving. */
  resume: Judged[];
  suspend: SilentPod<Judged>[];
  replace: SilentPod<Judged>[];
}

/**
 * Chooses which pods stop getting traffic, which get it again, and which are replaced. At most half of the pods are out
 * of the traffic, counting those whose replacements are not ready yet, and none is removed unless another pod answers
 * probes. So if the operator's own network fails, the other half keeps serving.
 */
export function chooseMeasures<Judged extends JudgedPod>(standing: Standing<Judged>): Measures<Judged> {
  const { pods } = standing;
  if (!pods.some(answers)) return { resume: chooseLastResort(pods), suspend: [], replace: [] };
  const allowed = countAllowedOut(standing);
  const silent = pods.filter(isSilent).sort((a, b) => b.probe.lifelessForMs - a.probe.lifelessForMs);
  const recovered = pods.filter((pod) => pod.traffic === 'suspended' && answers(pod));
  const out = pods.filter((pod) => isCounted(pod) && pod.traffic !== 'serves' && !recovered.includes(pod));
  const unfit = silent.filter((pod) => pod.traffic === 'serves' && (pod.overdue || pod.maySuspend));
  // A slow pod is better than a hung or missing one. If too many pods would be out, suspended slow pods get traffic
  // again, so that hung ones can be suspended within the limit.
  const lacking = out.length + unfit.filter((pod) => !pod.answersLate).length - allowed;
  const recalled = out.filter(isSlowReserve).slice(0, Math.max(0, lacking));
  const room = Math.max(0, allowed - out.length + recalled.length);
  const leaving = unfit.slice(0, room);
  // While a silent pod still gets traffic, every recovered pod returns at once: it is needed to serve, or to take over
  // from the active pod.
  const spare = silent.some((pod) => pod.traffic === 'serves' && !leaving.includes(pod)) ? 0 : room - leaving.length;
  const waiting = recovered.filter((pod) => !pod.mayReturn).slice(0, spare);
  return {
    resume: [...recovered.filter((pod) => !waiting.includes(pod)), ...recalled],
    suspend: leaving.filter((pod) => !pod.overdue),
    replace: silent.filter((pod) => pod.overdue && (out.includes(pod) || leaving.includes(pod))).slice(0, allowed),
  };
}

/**
 * Chooses suspended pods to resume when no pod answers in time: the slow ones if all serving pods hang, and all of them
 * if no pod serves.
 */
function chooseLastResort<Judged extends JudgedPod>(pods: readonly Judged[]): Judged[] {
  const serving = pods.filter(({ traffic }) => traffic === 'serves');
  if (serving.length === 0) return pods.filter((pod) => pod.traffic === 'suspended' && isSilent(pod));
  return serving.every((pod) => isSilent(pod) && !pod.answersLate) ? pods.filter(isSlowReserve) : [];
}

function isSlowReserve({ traffic, answersLate }: JudgedPod): boolean {
  return traffic === 'suspended' && answersLate;
}

function countAllowedOut({ pods, replicas, takenOut }: Standing<JudgedPod>): number {
  const counted = pods.filter(isCounted).length;
  const unreplaced = Math.min(Math.max(replicas - counted, 0), takenOut);
  return Math.max(0, Math.floor((counted + unreplaced) / 2) - unreplaced);
}

/** Whether a pod counts towards the limit of pods that may be out of the traffic. Starting pods do not. */
function isCounted(pod: AskedPod): boolean {
  return pod.traffic !== 'unready' || isSilent(pod);
}

function answers({ probe }: AskedPod): boolean {
  return probe.state === 'answers';
}
