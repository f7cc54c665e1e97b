const MINUTE_MS = 60_000;
/** A Job starts and ends within this time of its schedule. A date in a name that a user has chosen is years off. */
const NEAR_MS = 30 * 86_400_000;

/**
 * Whether a CronJob's schedule has made this Job, which Kubernetes names after the minute of that schedule. Such a Job must not
 * fail for a finding, since Argo CD then calls the application degraded. Whoever makes a Job by hand gets the command's exit code.
 * @param name the Job's name, which the chart gives its pod as `TRADEWIND_JOB`.
 */
export function isScheduledJob(name: string | undefined, now: number): boolean {
  const minute = Number(name?.match(/-(\d+)$/)?.[1]);
  return Math.abs(now - minute * MINUTE_MS) < NEAR_MS;
}
