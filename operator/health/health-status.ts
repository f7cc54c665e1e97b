import type { TargetFinding } from '../probes/target.ts';
import type { StatusPart } from '../reconcile/status-writer.ts';
import { isSilent, type AskedPod } from './choice.ts';
import type { CrashLoop } from './crash-loops.ts';
import type { TakenOutPod } from './taken-out.ts';

export interface HealthFinding {
  /** The Deployment's pods, without those that the operator has detached from it. */
  pods: readonly AskedPod[];
  /** The Deployment's desired number of replicas. */
  replicas: number;
  /** The probe target of each pod. */
  targets: readonly TargetFinding[];
  takenOut: readonly TakenOutPod[];
  crashLoops: readonly CrashLoop[];
  /** Whether the operator was forbidden to suspend a pod. */
  lacksRight: boolean;
}

type Condition = StatusPart['condition'];

export const MISSING_RIGHT =
  "The operator's Role lacks the right to patch pods/status, so a pod that is only slow is replaced too. Upgrade the chart.";

/** Builds the `Healthy` condition: which pods do not answer, why, and what the user should check. */
export function describeHealth(finding: HealthFinding): StatusPart {
  const { takenOut, targets, lacksRight } = finding;
  const { status, reason, message } = findObstacle(finding) ?? judgeSilence(finding.pods) ?? judgeReadiness(finding);
  const sentences = [
    message,
    takenOut.length > 0 && describeTakenOut(takenOut),
    describeGuess(targets),
    lacksRight && MISSING_RIGHT,
  ];
  return { condition: { status, reason, message: sentences.filter(Boolean).join(' ') } };
}

function findObstacle({ targets, crashLoops }: HealthFinding): Condition | undefined {
  const [crash] = crashLoops;
  if (crash) return { status: 'False', reason: 'CrashLoop', message: describeCrash(crash, crashLoops.length - 1) };
  const [first] = targets;
  if (first?.state !== 'nothing' || targets.some(({ state }) => state !== 'nothing')) return undefined;
  return {
    status: 'Unknown',
    reason: 'NothingToAsk',
    message: `The operator has no target to probe on the pods: ${first.advice}.`,
  };
}

function judgeSilence(pods: readonly AskedPod[]): Condition | undefined {
  const silent = pods.filter(isSilent);
  const names = (some: readonly AskedPod[]) =>
    some.map((pod) => `${pod.name} (${isSilent(pod) ? pod.probe.reason : 'returns soon'})`).join(', ');
  if (silent.length > 0 && silent.length === pods.length)
    return {
      status: 'False',
      reason: 'NobodyAnswers',
      message: `Silent: ${names(silent)}. No pod is taken out while none answers. Do NetworkPolicies let the operator in?`,
    };
  if (silent.some(({ traffic }) => traffic !== 'suspended'))
    return {
      status: 'False',
      reason: 'PodsSilent',
      message: `Silent: ${names(silent)}. At most half of the pods are out of the traffic at a time. A pod that is slow with its whole node stays.`,
    };
  const suspended = pods.filter(({ traffic }) => traffic === 'suspended');
  if (suspended.length === 0) return undefined;
  return {
    status: 'False',
    reason: 'PodsSuspended',
    message: `Out of the traffic: ${names(suspended)}. A pod returns when it answers in time, and is replaced if it stays silent.`,
  };
}

function judgeReadiness({ pods, replicas, takenOut }: HealthFinding): Condition {
  const ready = pods.filter(({ traffic }) => traffic === 'serves').length;
  if (takenOut.length > 0 && ready < replicas)
    return { status: 'False', reason: 'PodsReplaced', message: `${ready} of ${replicas} pods are ready.` };
  if (ready === 0 && replicas > 0)
    return {
      status: 'False',
      reason: 'NoPodReady',
      message: `None of ${replicas} pods is ready. \`kubectl get pods\` and \`kubectl describe pod NAME\` say why.`,
    };
  return { status: 'True', reason: 'PodsAnswer', message: 'All pods that are ready answer.' };
}

function describeGuess(targets: readonly TargetFinding[]): string | undefined {
  const guess = targets.filter((each) => each.state === 'found').find(({ by }) => by === 'guess');
  return guess && `The operator probes the container ${guess.container.name}; spec.health.container names another.`;
}

function describeCrash({ pod, container, restarts, log }: CrashLoop, others: number): string {
  const more = others > 0 ? `, and ${others} more` : '';
  return `${container} in ${pod} crashes again and again (${restarts} restarts)${more}. Its log ends:\n${log ?? ''}\n`;
}

function describeTakenOut(pods: readonly TakenOutPod[]): string {
  const names = pods.map(({ name, because, deleteAfter }) => `${name} (${because}; deleted at ${deleteAfter})`);
  return `Taken out: ${names.join(', ')}. Look at \`kubectl describe pod NAME\` and \`kubectl logs NAME\`, with --previous if it was restarted.`;
}
