/** A pod that could become the active one, with its health. */
export interface Candidate {
  name: string;
  health: Health;
  /** Whether the pod was created from the Deployment's current template. */
  isCurrent: boolean;
  /** When the pod became ready, in RFC 3339 format. */
  readySince: string;
}

export type Health =
  /** The pod is ready and answers the operator's probes. `lastMs` is the time of its last answer. */
  | { state: 'answers'; lastMs: number }
  /** The pod is ready, and the operator does not probe it. */
  | { state: 'ready' }
  /** The pod is ready, but has not answered the operator's probes since `sinceMs`. */
  | { state: 'silent'; flaw: string; sinceMs: number }
  | { state: 'unfit'; flaw: string };

export interface Situation {
  /** Name of the pod that is active, or was active last. */
  active: string | undefined;
  /** How long that pod has been active. */
  activeForMs: number;
  /** A pod counts as silent after this long without an answer to a probe. */
  silentForMs: number;
  pods: readonly Candidate[];
}

interface Move {
  state: 'moves';
  pod: string;
  because: string;
}

export type Choice =
  | Move
  /** The active pod stays active. `flaw` says what is wrong with it, if it stays only because no pod is better. */
  | { state: 'stays'; pod: string; flaw?: string }
  | { state: 'nobody' };

/**
 * A standby replaces a silent active pod only if its last answer is newer than the active pod's by this fraction of
 * `silentForMs`. Pods are probed four times in that period, so if all stop answering at about the same time, it is the
 * operator that is cut off.
 */
const LATER = 0.5;
/**
 * Used instead of `LATER` while the active pod is new in its role. On a busy machine all pods are slow, and the role
 * would otherwise keep moving.
 */
const LATER_THAN_NEWCOMER = 5;
const NEWCOMER_MS = 10_000;

/** Decides which pod serves. The active pod stays active until it fails and another pod is healthier. */
export function chooseActive({ active, activeForMs, silentForMs, pods }: Situation): Choice {
  const present = pods.find(({ name }) => name === active);
  const others = rankOthers(active, pods);
  if (!present) {
    const because = active === undefined ? 'it is the first' : `${active} is gone`;
    return others[0] ? { state: 'moves', pod: others[0].name, because } : { state: 'nobody' };
  }
  const { name, health } = present;
  if (!('flaw' in health)) return { state: 'stays', pod: name };
  const laterMs = silentForMs * (activeForMs < NEWCOMER_MS ? LATER_THAN_NEWCOMER : LATER);
  const next = health.state === 'silent' ? others.find((each) => answered(each, health.sinceMs + laterMs)) : others[0];
  if (!next) return { state: 'stays', pod: name, flaw: health.flaw };
  return { state: 'moves', pod: next.name, because: `${name} ${health.flaw}` };
}

function answered({ health }: Candidate, afterMs: number): boolean {
  return health.state === 'answers' && health.lastMs >= afterMs;
}

/**
 * Accepts or refuses a user's request to switch over to another pod.
 * @param wanted a pod's name, or `next` for any
 */
export function answerRequest(
  { active, pods }: Situation,
  wanted: string,
): Move | { state: 'refused'; because: string } {
  const next = rankOthers(active, pods).find(({ name }) => wanted === 'next' || wanted === name);
  if (next) return { state: 'moves', pod: next.name, because: 'a user asked for it' };
  const asked = pods.find(({ name }) => name === wanted);
  return { state: 'refused', because: explainRefusal(wanted, asked) };
}

function explainRefusal(wanted: string, asked: Candidate | undefined): string {
  if (wanted === 'next') return 'no other pod is ready';
  if (!asked) return `the Deployment has no pod ${wanted}`;
  return `${wanted} ${'flaw' in asked.health ? asked.health.flaw : 'is active already'}`;
}

/** Returns the standby pods that could take over, best first. */
function rankOthers(active: string | undefined, pods: readonly Candidate[]): Candidate[] {
  const rank = ({ health, isCurrent }: Candidate) => (health.state === 'answers' ? 0 : 2) + (isCurrent ? 0 : 1);
  return pods
    .filter(({ name, health }) => name !== active && !('flaw' in health))
    .sort((a, b) => rank(a) - rank(b) || a.readySince.localeCompare(b.readySince) || a.name.localeCompare(b.name));
}
