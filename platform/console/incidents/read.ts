import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Outline } from '@tradewind/core/parts/outline-types.ts';
import type { PlatformStatus } from '../status.ts';
import { partsIn } from '../system-parts.ts';
import { findIncidents, findUnready } from './find.ts';
import type { Incident } from './incident.ts';
import type { Observation } from './observation.ts';
import { observeParts, readReadiness, type Get } from './observe.ts';

/** The first page must be quick in an outage too, so whatever answers later than this is left out. */
const ANSWERS_WITHIN_MS = 3_000;

export interface Gateway {
  origin: string;
  /** An operator's token. */
  token: string;
}

/** Finds the incidents of a system for its console. It asks no service that is not ready. */
export async function readIncidents(
  { routes }: Outline,
  gateway: Gateway,
  readStatus: () => Promise<PlatformStatus>,
): Promise<Incident[]> {
  const ofServers = observeServers(readStatus);
  const readiness = readReadiness((await request(gateway, '/health/ready'))?.body);
  const unready = findUnready(readiness);
  const get: Get = async <Body>(path: string) => {
    const reply = await request(gateway, path);
    return reply?.isOk ? (reply.body as Body) : undefined;
  };
  const ofParts = await observeParts(get, partsIn(routes.filter(({ service }) => !unready.includes(service))));
  return findIncidents({ ...readiness, ...ofParts, ...(await ofServers) }, Date.now());
}

async function observeServers(readStatus: () => Promise<PlatformStatus>): Promise<Observation> {
  const late = sleep(2 * ANSWERS_WITHIN_MS, undefined, { ref: false });
  const status = await Promise.race([readStatus().catch(() => undefined), late]);
  return status ? { queues: status.queues, overdue: status.overdue } : { areServersSilent: true };
}

async function request(
  { origin, token }: Gateway,
  path: string,
): Promise<{ isOk: boolean; body: unknown } | undefined> {
  // The flags say that the request is not sampled, since polls would crowd out the traces of users.
  const traceparent = `00-${randomBytes(16).toString('hex')}-${randomBytes(8).toString('hex')}-00`;
  try {
    const answer = await fetch(origin + path, {
      headers: { authorization: `Bearer ${token}`, prefer: 'wait=0', traceparent },
      signal: AbortSignal.timeout(ANSWERS_WITHIN_MS),
    });
    return { isOk: answer.ok, body: await answer.json() };
  } catch {
    return undefined;
  }
}
