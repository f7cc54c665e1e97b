import { beginPace, observeArrivals, observeHandling, type Pace, type Position } from './pace.ts';

/** The measured throughput of consumers whose progress is reported only periodically, as RabbitMQ does. */
export interface ReportedPace {
  pace: Pace;
  /**
   * Whether the consumers had just reported progress at the last sample. Throughput can be measured only between two
   * such samples.
   */
  isAtReport: boolean;
}

/** Shortest interval that throughput is measured over, since RabbitMQ's consumers each report only every 5 s. */
const REPORTED_AGAIN_MS = 4_000;
/** Consumers that have reported no progress for this long count as idle. */
const SILENT_MS = 8_000;

/**
 * Updates the consumers' measured throughput with a sample.
 * @param known a replica's throughput from an earlier measurement
 */
export function observeReports(seen: ReportedPace | undefined, now: Position, known?: number): ReportedPace {
  if (!seen) return { pace: beginPace(now, known), isAtReport: false };
  const { pace, isAtReport } = seen;
  const sinceMs = now.at - pace.last.at;
  const isReport = now.handled !== pace.last.handled;
  if (isReport && !isAtReport) return { pace: { ...pace, last: now }, isAtReport: true };
  if (sinceMs < (isReport ? REPORTED_AGAIN_MS : SILENT_MS)) return seen;
  return { pace: observeHandling(observeArrivals(pace, now), pace.last, now), isAtReport: isReport };
}
