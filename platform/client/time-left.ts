import type { Share } from '@tradewind/chassis/share.ts';

/** The pace of a younger step says too little. */
const KNOWN_AFTER_MS = 1_000;

/**
 * Returns a function that words the time left of a step, such as `, 12 s left`, by its pace so far. A new step begins when
 * `done` falls, after a step has ended, and after a call without a share.
 */
export function createTimeLeft(): (share?: Share) => string {
  let step: { beganAt: number; first: number; latest: number } | undefined;
  return (share) => {
    const { done = 0, of = 0 } = share ?? {};
    if (done >= of) {
      step = undefined;
      return '';
    }
    if (!step || done < step.latest) step = { beganAt: Date.now(), first: done, latest: done };
    step.latest = done;
    const tookMs = Date.now() - step.beganAt;
    if (tookMs < KNOWN_AFTER_MS || done === step.first) return '';
    return `, ${formatRoughly(((of - done) * tookMs) / (done - step.first) / 1_000)} left`;
  };
}

function formatRoughly(seconds: number): string {
  if (seconds < 120) return `${Math.ceil(seconds)} s`;
  return seconds < 7_200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3_600)} h`;
}
