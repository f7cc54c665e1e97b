import type { Verdict } from './analysis.ts';
import { holds, type Release } from './release.ts';

/** A ReplicaSet, with the revision of its pod template. */
export interface ObservedSet {
  name: string;
  revision: string;
  format?: string;
  replicas: number;
  available: number;
}

export interface Observed {
  /** Whether the resource asks for a canary. */
  isWanted: boolean;
  /** The revision of the Deployment's pod template. */
  revision: string;
  /** The format in which the template's pods store data. Pods of two formats cannot serve side by side. */
  format?: string;
  isPaused: boolean;
  release: Release | 'retry' | undefined;
  /** The Deployment's own ReplicaSets. */
  sets: ObservedSet[];
  /** The ReplicaSets that the operator has made for canaries. */
  canaries: ObservedSet[];
  /** The outcome of the analysis of this revision, if one is under way. */
  verdict: Verdict | undefined;
}

/** The next change. Each is one request, after which the cluster is observed again. */
export type Change =
  /** Writes the release to the Deployment, and pauses or resumes it accordingly. Without a release, it forgets the last. */
  { type: 'record'; release: Release | undefined } | { type: 'delete'; replicaSet: string } | { type: 'start-canary' };

/** A canary of another format would stop the stable pods, so that an abort would leave no pod that serves. */
const OTHER_FORMAT = { phase: 'Skipped', because: 'it stores data in another format than the stable pods' } as const;

/** Decides on the next change of a Deployment's release, if one is due. */
export function planRelease(observed: Observed): Change | undefined {
  const { isWanted, isPaused, release, canaries } = observed;
  if (!isWanted) return remove(canaries) ?? record(undefined);
  if (release === 'retry') return record(isPaused ? retry(observed) : begin(observed));
  if (holds(release)) return hold(release, observed);
  // A Deployment that somebody else has paused rolls nothing out.
  const begun = !isPaused && !isCleared(release, observed) ? begin(observed) : undefined;
  return begun ? record(begun) : remove(canaries);
}

/** Begins a release again, which stays held even if no pod runs. */
function retry({ revision, sets }: Observed): Release | undefined {
  const others = sets.filter((each) => each.revision !== revision);
  const running = others.filter(({ replicas }) => replicas > 0);
  const stable = (running.length > 0 ? running : others).map((each) => each.revision);
  return stable.length > 0 ? { phase: 'Progressing', revision, stable } : undefined;
}

/** The release that has passed needs no second canary, nor does a rollback to what ran before it. */
function isCleared(release: Release | undefined, { revision }: Observed): boolean {
  return release !== undefined && (release.revision === revision || release.stable.includes(revision));
}

/** Begins a release if pods of another template run. */
function begin(observed: Observed): Release | undefined {
  const { revision, sets } = observed;
  const old = sets.filter((each) => each.revision !== revision && each.replicas > 0);
  if (old.length === 0) return undefined;
  const begun = { revision, stable: old.map((each) => each.revision) };
  if (changesFormat(observed)) return { ...begun, ...OTHER_FORMAT };
  const [before, after] = [countAvailable(old), countAvailable(sets.filter((each) => each.revision === revision))];
  if (before === 0) return { ...begun, phase: 'Skipped', because: 'no stable pod was available to compare it with' };
  // To hold the rollout now would take most of the pods away at once.
  if (after >= before)
    return { ...begun, phase: 'Skipped', because: 'half of the pods had it before an operator saw it' };
  return { ...begun, phase: 'Progressing' };
}

/** Decides on the next change of a release that holds the Deployment. */
function hold(release: Release, observed: Observed): Change | undefined {
  if (release.revision === observed.revision && changesFormat(observed)) return record({ ...release, ...OTHER_FORMAT });
  return decide(release, observed) ?? arrange(release, observed);
}

/** Decides whether a release that holds the Deployment moves to another phase. */
function decide(release: Release, observed: Observed): Change | undefined {
  const { isPaused, revision, verdict } = observed;
  const { stable } = release;
  if (stable.includes(revision)) return record(undefined);
  // Once the Deployment has been resumed, other pods may have become the stable ones.
  if (revision !== release.revision)
    return record(isPaused ? { phase: 'Progressing', revision, stable } : begin(observed));
  if (!isPaused) return record({ ...release, phase: 'Promoted', because: 'somebody resumed the Deployment' });
  if (release.phase === 'Aborted') return undefined;
  if (verdict?.phase === 'Failed') return record({ ...release, phase: 'Aborted', because: verdict.because });
  if (verdict?.phase === 'Successful') return record({ ...release, phase: 'Promoted', because: verdict.because });
  return undefined;
}

/** Sees that only the stable pods run, and one canary while the release progresses. */
function arrange({ phase, stable }: Release, { revision, sets, canaries }: Observed): Change | undefined {
  // The new template's ReplicaSet goes even if it is empty, since a paused Deployment that grows from 0 would choose it.
  const strays = sets.filter(
    (each) => !stable.includes(each.revision) && (each.replicas > 0 || each.revision === revision),
  );
  const kept = sets.filter((each) => stable.includes(each.revision));
  // Pods that serve are never deleted in favour of fewer.
  const mayGo = kept.length > 0 && countAvailable(strays) <= countAvailable(kept);
  const isRunning = phase === 'Progressing' && sets.some((each) => each.replicas > 0);
  const stale = canaries.filter((each) => !isRunning || each.revision !== revision);
  const start = isRunning && canaries.length === 0 ? ({ type: 'start-canary' } as const) : undefined;
  return remove([...(mayGo ? strays : []), ...stale]) ?? start;
}

function changesFormat({ format, sets }: Observed): boolean {
  return sets.some((each) => each.replicas > 0 && each.format !== format);
}

function record(release: Release | undefined): Change {
  return { type: 'record', release };
}

function remove([first]: ObservedSet[]): Change | undefined {
  return first && { type: 'delete', replicaSet: first.name };
}

function countAvailable(sets: ObservedSet[]): number {
  return sets.reduce((sum, { available }) => sum + available, 0);
}
