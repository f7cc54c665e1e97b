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
 * Adds up what the canary and the stable pods handle during one analysis. The canary counts from its own start, so a new
 * leader still sees what it has got wrong. A stable pod counts from its first reading.
 */
export class Measurement {
  readonly #clock: Clock;
  readonly #readMetrics: SignalReaders['readMetrics'];
  readonly #begunAt: number;
  readonly #counts: Sides<Counts> = { canary: NO_COUNTS, stable: NO_COUNTS };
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
    const read = (side: Side) => pods[side].filter(isReady).map((pod) => this.#read(side, pod, spec.port));
    const problems = await Promise.all([...read('canary'), ...read('stable')]);
    const [now, wasWarm] = [this.#clock.elapsed(), this.#isWarm(spec)];
    const isSeen = pods.canary.some(isReady) && problems[0] === undefined;
    if (isSeen) this.#readyForMs += now - (this.#readyAt ?? now);
    this.#readyAt = isSeen ? now : undefined;
    if (!wasWarm) this.#forgetLatency();
    const isLate = !pods.canary.some(isReady) && now - this.#begunAt - this.#readyForMs > deadlineSeconds * 1_000;
    return {
      counts: { ...this.#counts },
      readyForMs: isSeen ? this.#readyForMs : 0,
      breakdown: findCrash(pods.canary) ?? (isLate ? describeLateness(pods.canary, deadlineSeconds) : undefined),
      problem: problems.find((each) => each !== undefined),
    };
  }

  /** A process that has just started is slow, so latency counts only in the second half of the analysis. */
  #isWarm({ analysisSeconds }: CanarySpec): boolean {
    return this.#readyForMs >= (analysisSeconds * 1_000) / 2;
  }

  #forgetLatency(): void {
    for (const side of ['canary', 'stable'] as const) this.#counts[side] = { ...this.#counts[side], within: new Map() };
  }

  /** @returns the problem, if the pod shows no metrics */
  async #read(side: Side, pod: Pod, port: number): Promise<string | undefined> {
    try {
      const after = parseCounts(await this.#readMetrics(pod, port));
      const before = this.#latest.get(pod.metadata.uid) ?? (side === 'canary' ? NO_COUNTS : after);
      this.#latest.set(pod.metadata.uid, after);
      this.#counts[side] = addGrowth(this.#counts[side], before, after);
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
