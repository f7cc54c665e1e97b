import type { Clock } from '@tradewind/chassis/clock.ts';
import type { ContainerStatus, Pod } from '../kubernetes/objects.ts';
import { ask, NO_ANSWER, type Outcome } from './ask.ts';
import { addPeak, highestPeakMs, type Peak } from './peaks.ts';
import { hasBeenReady, isReadyByKubelet } from './readiness.ts';
import type { Target, TargetFinding } from './target.ts';

export interface PodProbesOptions {
  clock: Clock;
  /** Returns the pods that are to be probed now. */
  pods(): readonly Pod[];
  findTarget(pod: Pod): TargetFinding;
  /** Interval between two probes of a pod, whether or not it has answered the last one. */
  everyMs: number;
  /** A pod counts as silent when it has not answered a probe in time for this long. */
  silentAfterMs: number;
  /** A pod that refuses connections counts as silent after this long. Default: `silentAfterMs`. */
  refusedAfterMs?: number;
  /** Called when a pod falls silent, or answers for the first time or again. */
  changed(): void;
}

export interface Silence {
  state: 'silent';
  /** When the pod last answered in time or, if it never did, was first probed, by `Clock.elapsed`. */
  sinceMs: number;
  reason: string;
  /** How long the pod has given no answer at all, not even a late one. */
  lifelessForMs: number;
  /**
   * Whether the node's kernel replies to connection attempts at all, even by refusing. A busy node does, a dead one
   * does not.
   */
  reachable: boolean;
  /** Whether the last connection was refused: no process listens there. */
  refuses: boolean;
}

export type PodState =
  /**
   * A pod's state by its probes. It is `unknown` while the pod starts or terminates, or has not been probed long
   * enough.
   */
  { state: 'unknown' } | { state: 'answers' } | Silence;

/**
 * The probe history of one container, from its start to its end. Times with `awake` in their name are readings of
 * `PodProbes#awakeMs`.
 */
interface Run {
  id: string;
  state: PodState['state'];
  /**
   * The time of the last timely answer. A pod that was already ready when first seen counts as heard at that moment,
   * since it must have answered the kubelet. A starting pod must answer first.
   */
  heard: { at: number; awake: number } | undefined;
  /** How long the pod has given no answer at all, not even a late one. */
  lifelessMs: number;
  askedAwake: number;
  /** The stalls from which the pod has recovered. */
  stalls: Peak[];
  /** The times that the pod took to answer. */
  delays: Peak[];
  /** The last failure since `heard`. */
  failure: Extract<Outcome, { state: 'failed' }> | undefined;
  /** The number of consecutive probes that got no connection. */
  unreached: number;
  /** The number of open probes that wait for a late answer. */
  waiting: number;
}

/** This many probes of a pod keep waiting for a late answer. The others are cancelled after `silentAfterMs`. */
const PATIENT_QUESTIONS = 2;
const PATIENCE_MS = 30_000;
/**
 * A node counts as unreachable after this many failed connections in a row. A single failure may only mean that this
 * process was busy.
 */
const UNREACHABLE_AFTER = 2;

/** Probes each pod periodically and independently, and tracks which pods have stopped answering. */
export class PodProbes {
  readonly #options: PodProbesOptions;
  readonly #closed = new AbortController();
  readonly #runs = new Map<string, Run>();
  /**
   * A clock that counts only the time in which this process could receive answers. A delayed round of probes advances
   * it by less than the real time, so that a stall of the operator is not blamed on the pods.
   */
  #awakeMs = 0;

  constructor(options: PodProbesOptions) {
    this.#options = options;
    void this.#askAll();
  }

  stateOf(podName: string): PodState {
    const run = this.#runs.get(podName);
    if (!run?.heard) return { state: 'unknown' };
    const { state, heard, failure, lifelessMs } = run;
    if (state !== 'silent') return { state };
    return {
      state,
      sinceMs: heard.at,
      reason: failure?.reason ?? NO_ANSWER,
      lifelessForMs: lifelessMs,
      reachable: run.unreached < UNREACHABLE_AFTER,
      refuses: failure?.connection === 'refused',
    };
  }

  /** Returns when a pod last answered in time, by `Clock.elapsed`. */
  heardAt(podName: string): number | undefined {
    return this.#runs.get(podName)?.heard?.at;
  }

  /** Returns the longest recent time for which a pod gave no answer, and then answered after all; 0 if there was none. */
  longestStallMs(podName: string): number {
    return highestPeakMs(this.#runs.get(podName)?.stalls ?? [], this.#options.clock.elapsed());
  }

  /** Returns the longest time that a pod recently took to answer a probe. */
  slowestAnswerMs(podName: string): number {
    return highestPeakMs(this.#runs.get(podName)?.delays ?? [], this.#options.clock.elapsed());
  }

  close(): void {
    this.#closed.abort();
  }

  async #askAll(): Promise<void> {
    const { clock, pods, everyMs, silentAfterMs } = this.#options;
    for (let last = clock.elapsed(); !this.#closed.signal.aborted; await clock.sleep(everyMs, this.#closed.signal)) {
      const now = clock.elapsed();
      const awakeMs = Math.min(everyMs, Math.max(0, 2 * everyMs - (now - last)));
      this.#awakeMs += awakeMs;
      // A late answer of a silent pod would still arrive, so a late round counts for that pod. Otherwise an operator
      // that is short of CPU would never replace it.
      for (const run of this.#runs.values())
        run.lifelessMs += run.state === 'silent' ? Math.min(now - last, silentAfterMs) : awakeMs;
      last = now;
      const present = pods();
      for (const name of this.#runs.keys())
        if (!present.some(({ metadata }) => metadata.name === name)) this.#runs.delete(name);
      for (const pod of present) this.#follow(pod);
    }
  }

  #follow(pod: Pod): void {
    const { findTarget, everyMs, silentAfterMs, refusedAfterMs = silentAfterMs } = this.#options;
    const finding = findTarget(pod);
    if (finding.state !== 'found') return;
    const run = this.#runOf(pod, statusOf(pod, finding.container.name));
    if (!run) return;
    const hasPassed = (ms: number, sinceAwake: number) => this.#awakeMs - sinceAwake >= ms - everyMs / 2;
    const allowedMs = run.failure?.connection === 'refused' ? refusedAfterMs : silentAfterMs;
    if (run.heard && hasPassed(allowedMs, run.heard.awake)) this.#enter(run, 'silent');
    // Probes pile up in a pod that is short of CPU, so a silent pod is probed less often.
    if (run.state !== 'silent' || hasPassed(silentAfterMs, run.askedAwake)) void this.#ask(run, finding.target);
  }

  async #ask(run: Run, target: Target): Promise<void> {
    const { clock, silentAfterMs } = this.#options;
    const patient = run.waiting < PATIENT_QUESTIONS;
    const askedAt = clock.elapsed();
    run.askedAwake = this.#awakeMs;
    run.waiting += Number(patient);
    const outcome = await ask(target, silentAfterMs + (patient ? PATIENCE_MS : 0), clock);
    run.waiting -= Number(patient);
    const at = clock.elapsed();
    if (outcome.state === 'failed') return noteFailure(run, outcome, askedAt);
    noteAnswer(run, at);
    run.delays = addPeak(run.delays, { endedAt: at, ms: at - askedAt });
    if (at - askedAt > silentAfterMs) return;
    run.heard = { at, awake: this.#awakeMs };
    run.failure = undefined;
    this.#enter(run, 'answers');
  }

  /**
   * Returns a pod's probe history. A pod that was ready is probed until its container ends, even if it turns unready.
   */
  #runOf(pod: Pod, container: ContainerStatus | undefined): Run | undefined {
    const { name, uid, deletionTimestamp } = pod.metadata;
    if (deletionTimestamp !== undefined || !container?.state?.running) return void this.#runs.delete(name);
    const id = [uid, container.name, container.restartCount].join();
    let run = this.#runs.get(name);
    if (run?.id !== id) {
      run = this.#begin(id, hasBeenReady(pod, container));
      this.#runs.set(name, run);
    }
    return run.heard || isReadyByKubelet(pod) ? run : undefined;
  }

  #begin(id: string, hasAnswered: boolean): Run {
    const awake = this.#awakeMs;
    return {
      id,
      state: 'unknown',
      heard: hasAnswered ? { at: this.#options.clock.elapsed(), awake } : undefined,
      lifelessMs: 0,
      askedAwake: awake,
      stalls: [],
      delays: [],
      failure: undefined,
      unreached: 0,
      waiting: 0,
    };
  }

  #enter(run: Run, state: Run['state']): void {
    if (run.state === state || this.#closed.signal.aborted) return;
    run.state = state;
    this.#options.changed();
  }
}

function noteAnswer(run: Run, at: number): void {
  const { lifelessMs: ms, stalls, failure } = run;
  // A pod that refused connections was restarting, which says nothing about its node.
  if (run.state === 'silent' && failure?.connection !== 'refused') run.stalls = addPeak(stalls, { endedAt: at, ms });
  run.unreached = 0;
  run.lifelessMs = 0;
}

function noteFailure(run: Run, failure: NonNullable<Run['failure']>, askedAt: number): void {
  if (run.heard && askedAt < run.heard.at) return;
  run.failure = failure;
  run.unreached = failure.connection === 'none' ? run.unreached + 1 : 0;
}

function statusOf({ status }: Pod, container: string): ContainerStatus | undefined {
  const statuses = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
  return statuses.find(({ name }) => name === container);
}
