import type { Clock } from '@tradewind/chassis/clock.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Pod } from '../kubernetes/objects.ts';
import { isReady } from '../kubernetes/pods.ts';
import type { CanarySpec } from '../resource/canary.ts';
import type { SignalReaders } from '../signals/signal-source.ts';
import type { Evidence, Sides } from './analysis.ts';
import { addGrowth, NO_COUNTS, parseCounts, type Counts } from './counts.ts';

type Side = keyof Sides<unknown>;

/**
 * Adds up what the canary and the stable pods handle during one analysis. The canary counts from its own start, and a stable pod
 * from its first reading. If a new leader finds the canary ready, all count from their start, so that its failures are
 * neither forgotten nor compared with nothing.
 */
export class Measurement {
  readonly #clock: Clock;
  readonly #readMetrics: SignalReaders['readMetrics'];
  readonly #begunAt: number;
  readonly #counts: Sides<Counts> = { canary: NO_COUNTS, stable: NO_COUNTS };
  readonly #recent: Sides<Counts> = { canary: NO_COUNTS, stable: NO_COUNTS };
  #isTakenOver: boolean | undefined;
  /** The latest reading of each pod, by its UID. */
  readonly #latest = new Map<string, Counts>();
  #readyForMs = 0;
  /** The time of the latest measurement, if it found the canary ready. */
  #readyAt: number | undefined;

  constructor(clock: Clock, readMetrics: SignalReaders['readMetrics']) {
    this.#clock = clock;
    this.#readMetrics = readMetrics;
    this.#begunAt = clock.elapsed();
  }

  /**
   * Reads the metrics of all pods that are ready.
   * @param deadlineSeconds how long the canary may be unready
   */
  async take(pods: Sides<Pod[]>, spec: CanarySpec, deadlineSeconds: number): Promise<Evidence> {
    this.#isTakenOver ??= pods.canary.some(isReady);
    const read = (side: Side) => pods[side].filter(isReady).map((pod) => this.#read(side, pod, spec));
    const problems = await Promise.all([...read('canary'), ...read('stable')]);
    const now = this.#clock.elapsed();
    const isSeen = pods.canary.some(isReady) && problems[0] === undefined;
    if (isSeen) this.#readyForMs += now - (this.#readyAt ?? now);
    this.#readyAt = isSeen ? now : undefined;
    const isLate = !pods.canary.some(isReady) && now - this.#begunAt - this.#readyForMs > deadlineSeconds * 1_000;
    return {
      counts: { ...this.#counts },
      recent: { ...this.#recent },
      readyForMs: isSeen ? this.#readyForMs : 0,
      breakdown: findCrash(pods.canary) ?? (isLate ? describeLateness(pods.canary, deadlineSeconds) : undefined),
      problem: problems.find((each) => each !== undefined),
    };
  }

  /** @returns the problem, if the pod shows no metrics */
  async #read(side: Side, pod: Pod, { port, analysisSeconds }: CanarySpec): Promise<string | undefined> {
    try {
      const after = parseCounts(await this.#readMetrics(pod, port));
      const before = this.#latest.get(pod.metadata.uid) ?? (side === 'canary' || this.#isTakenOver ? NO_COUNTS : after);
      this.#latest.set(pod.metadata.uid, after);
      this.#counts[side] = addGrowth(this.#counts[side], before, after);
      if (this.#readyForMs >= (analysisSeconds * 1_000) / 2)
        this.#recent[side] = addGrowth(this.#recent[side], before, after);
      return undefined;
    } catch (error) {
      return errorMessage(error);
    }
  }
}

function containersOf(pods: Pod[]) {
  return pods.flatMap(({ status }) => [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])]);
}

function findCrash(pods: Pod[]): string | undefined {
  const crashed = containersOf(pods).find(({ restartCount }) => restartCount > 0);
  const end = crashed?.lastState?.terminated;
  return (
    crashed && `its container ${crashed.name} was restarted${end ? ` (${end.reason}, exit code ${end.exitCode})` : ''}`
  );
}

function describeLateness(pods: Pod[], seconds: number): string {
  const waiting = containersOf(pods).find(({ state }) => state?.waiting?.reason)?.state?.waiting?.reason;
  return `it was not ready for ${seconds} s, the Deployment's progressDeadlineSeconds${waiting ? ` (${waiting})` : ''}`;
}
