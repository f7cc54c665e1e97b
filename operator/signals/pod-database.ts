import { isDatabaseAway } from '@tradewind/chassis/http/failover-grace.ts';
import { request } from 'undici';
import type { Pod } from '../kubernetes/objects.ts';
import { urlHost } from '../kubernetes/pods.ts';
import { METRICS_PORT } from './pod-metrics.ts';

/** A scale-up waits for this answer, so an overloaded pod gets little time. */
const ANSWER_WITHIN_MS = 500;

/** A pod that is starting, draining or silent cannot tell whether its database is there. */
export type DatabaseState = 'there' | 'away' | 'unknown';

/** Asks a pod of a Tradewind service for its readiness, which includes a statement on its database. This never rejects. */
export async function askForDatabase({ status }: Pod, port = METRICS_PORT): Promise<DatabaseState> {
  if (!status?.podIP) return 'unknown';
  try {
    const signal = AbortSignal.timeout(ANSWER_WITHIN_MS);
    const { statusCode, body } = await request(`http://${urlHost(status.podIP)}:${port}/health/ready`, { signal });
    const { reasons = [] } = (await body.json()) as { reasons?: string[] };
    if (statusCode === 200) return 'there';
    return reasons.some(isDatabaseAway) ? 'away' : 'unknown';
  } catch {
    return 'unknown';
  }
}
