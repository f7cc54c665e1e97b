import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import { z } from 'zod';
import type { Load } from './endpoint.ts';
import type { HealthEvent } from './health.ts';

const body = z.object({
  reasons: z.array(z.string()).catch([]),
  load: z.object({ inFlight: z.number(), limit: z.number() }).optional().catch(undefined),
});

/**
 * Interprets a response of `/health/ready`. Its status is enough, since a replica of another kind may send any body.
 */
export function readReadiness(answer: HttpResponse): { event: HealthEvent; load: Load | undefined } {
  const { reasons, load } = body.catch({ reasons: [], load: undefined }).parse(parseJson(answer.body));
  if (answer.status === 200) return { event: 'probe-passed', load };
  return { event: reasons.includes('draining') ? 'draining' : 'probe-failed', load };
}

function parseJson(text: Buffer): unknown {
  try {
    return JSON.parse(text.toString());
  } catch {
    return undefined;
  }
}
