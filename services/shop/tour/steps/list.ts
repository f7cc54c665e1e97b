import { balancing, failure, ipHash, leastConnections } from './balancing.ts';
import { broker, database, gateway, leader } from './failover.ts';
import { breaker, bulkhead, rateLimit, retry, timeout } from './protection.ts';
import { deadLetter, rebuild } from './repairs.ts';
import { scaling } from './scaling.ts';
import type { Step } from './step.ts';

/** The steps of services/shop/docs/tour.md, by name. */
export const steps = new Map<string, Step>([
  ['gateway', gateway],
  ['leader', leader],
  ['broker', broker],
  ['database', database],
  ['balancing', balancing],
  ['least-connections', leastConnections],
  ['ip-hash', ipHash],
  ['failure', failure],
  ['retry', retry],
  ['timeout', timeout],
  ['breaker', breaker],
  ['bulkhead', bulkhead],
  ['rate-limit', rateLimit],
  ['dead-letter', deadLetter],
  ['rebuild', rebuild],
  ['scaling', scaling],
]);
