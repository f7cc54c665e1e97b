import type { Wait } from '@tradewind/core/sagas/inspection/schemas.ts';
import { toWorkerName } from '@tradewind/core/workers/queue-name.ts';
import type { Incident } from './incident.ts';
import { serviceOf } from './words.ts';

// A browser can import this file.

type Awaited = Pick<Wait, 'for' | 'message' | 'undoes'>;

/** These incidents stop every command of a worker. */
const OF_ALL_COMMANDS: Incident['kind'][] = ['worker-paused', 'provider-down', 'provider-busy'];
/** These incidents stop some commands of a worker, while others go through. */
const OF_SOME_COMMANDS: Incident['kind'][] = ['worker-hangs', 'worker-failing', 'dead-letters'];

/** Returns the incident that stops each saga with this wait. A compensation also waits for the command that it undoes. */
export function findCertainHolder(wait: Awaited, incidents: Incident[]): Incident | undefined {
  const services = queuesOf(wait).map(serviceOf);
  const unready = incidents.find(
    (each) => each.kind === 'service-unready' && each.services.some((service) => services.includes(service)),
  );
  return unready ?? findAtQueues(wait, incidents, OF_ALL_COMMANDS);
}

/** Returns the incident that stops some sagas with this wait. @param group the consumer group of the sagas */
export function findLikelyHolder(
  wait: Awaited,
  group: string | undefined,
  incidents: Incident[],
): Incident | undefined {
  const atQueue = findAtQueues(wait, incidents, OF_SOME_COMMANDS);
  if (atQueue || wait.for !== 'answer') return atQueue;
  return incidents.find(({ kind, subject }) => kind === 'parked-events' && subject === group);
}

function findAtQueues(wait: Awaited, incidents: Incident[], kinds: Incident['kind'][]): Incident | undefined {
  const ofQueue = (queue: string) => incidents.filter(({ kind, subject }) => subject === queue && kinds.includes(kind));
  return queuesOf(wait).flatMap(ofQueue)[0];
}

/** Lists the queues whose answers a wait needs, the earlier command first. */
function queuesOf({ for: what, message, undoes }: Awaited): string[] {
  if (what !== 'answer') return [];
  return [undoes?.message, message].flatMap((each) => (each === undefined ? [] : toWorkerName(each)));
}
