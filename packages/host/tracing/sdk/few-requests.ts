import type { Tracer } from '@opentelemetry/api';
import { ParentBasedSampler, SamplingDecision, TracerProvider, type Sampler } from '@opentelemetry/sdk-trace';
import type { Clock } from '@tradewind/chassis/clock.ts';

/**
 * The default sampling rate: enough for trying things out, negligible under load, and slow enough that traces stay in
 * the console for a while.
 */
const FEW = { atOnce: 10, everyMs: 3_000 };

/**
 * Records every trace that a caller marks as sampled in `traceparent`, and a few other requests except GET and HEAD.
 */
export function traceFewRequests(clock: Pick<Clock, 'elapsed'>): { tracer: Tracer; close(): Promise<void> } {
  const root = new FewSampler({ ...FEW, clock });
  const provider = new TracerProvider({ sampler: new ParentBasedSampler({ root }) });
  return { tracer: provider.getTracer('tradewind'), close: () => provider.shutdown() };
}

interface FewSamplerOptions {
  /** The most traces that may begin in a burst. */
  atOnce: number;
  /** After a burst, one more trace may begin in each interval of this length. */
  everyMs: number;
  clock: Pick<Clock, 'elapsed'>;
}

/** Samples traces at a low rate, and none that begins with a GET or HEAD request. */
export class FewSampler implements Sampler {
  readonly #options: FewSamplerOptions;
  #left: number;
  #countedAt: number;

  constructor(options: FewSamplerOptions) {
    this.#options = options;
    this.#left = options.atOnce;
    this.#countedAt = options.clock.elapsed();
  }

  shouldSample(...[, , , , attributes]: Parameters<Sampler['shouldSample']>): ReturnType<Sampler['shouldSample']> {
    const method = attributes['http.request.method'];
    if (method === 'GET' || method === 'HEAD' || !this.#take()) return { decision: SamplingDecision.NOT_RECORD };
    return { decision: SamplingDecision.RECORD_AND_SAMPLED };
  }

  toString(): string {
    return 'FewSampler';
  }

  #take(): boolean {
    const { atOnce, everyMs, clock } = this.#options;
    const at = clock.elapsed();
    this.#left = Math.min(atOnce, this.#left + (at - this.#countedAt) / everyMs);
    this.#countedAt = at;
    if (this.#left < 1) return false;
    this.#left -= 1;
    return true;
  }
}
