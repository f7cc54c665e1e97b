import type { Incident } from './incident.ts';
import type { Observation } from './observation.ts';
import { findReaderIncidents } from './of-readers.ts';
import { addSagas } from './of-sagas.ts';
import { findScheduleIncidents } from './of-schedules.ts';
import { findWorkerIncidents } from './of-workers.ts';
import { counted } from './words.ts';

/**
 * Names each cause of trouble once, with what it holds up. The console's first page and `tradewind status` show this list.
 * @param now epoch milliseconds
 */
export function findIncidents(observed: Observation, now: number): Incident[] {
  const causes = [
    ...findOutage(observed),
    ...findWorkerIncidents(observed, now),
    ...findReaderIncidents(observed, now),
    ...findScheduleIncidents(observed, now),
  ];
  return addSagas(causes, observed, now);
}

/** Lists the services that are not ready, as the gateway sees them. */
export function findUnready({ services = {} }: Observation): string[] {
  return Object.entries(services).flatMap(([service, state]) => (state === 'ready' ? [] : [service]));
}

/** All unready services are one incident, since a server that is down takes several with it. */
function findOutage(observed: Observation): Incident[] {
  const services = findUnready(observed);
  const codes = new Set(Object.values(observed.refusals ?? {}).flat());
  const about = { subject: '', services, holdsUp: [] };
  const cure = { advice: 'Start what is down', title: 'Open the replicas', page: { path: ['replicas'] } };
  if (services.length === 0)
    return observed.areServersSilent
      ? [{ kind: 'servers-silent', ...about, cause: 'A broker or a database does not answer', cure }]
      : findSilence(observed);
  const hasLostData = codes.has('store-behind-log') || codes.has('log-behind-store');
  return [
    {
      kind: 'service-unready',
      ...about,
      cause: `Not ready: ${services.join(', ')}`,
      error: [...codes].join(', ') || undefined,
      cure: hasLostData ? { ...cure, advice: 'Bring back what a server has lost', command: 'recover' } : cure,
    },
  ];
}

/** A part that does not answer may hide any other incident, so the list must not look complete. */
function findSilence({ unanswered = [] }: Observation): Incident[] {
  const [first, ...others] = unanswered;
  if (first === undefined) return [];
  const asked = others.length > 0 ? `${first} and ${counted(others.length, 'other request')}` : first;
  return [
    {
      kind: 'parts-silent',
      subject: '',
      services: [],
      cause: `Every service says that it is ready, but GET ${asked} failed, so other trouble may go unseen`,
      holdsUp: [],
      cure: {
        advice: 'Look for a lock in the database, or for a service that is overloaded',
        title: 'Open the failed requests',
        page: { path: ['traces'], query: { show: 'failed' } },
      },
    },
  ];
}
