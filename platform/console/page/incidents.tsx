import { INCIDENT_TITLES, type Incident, type PageAddress } from '../incidents/incident.ts';
import { href } from './address.ts';
import { ask } from './api.ts';
import { Badge, Panel } from './parts/layout.tsx';
import { usePlatform } from './platform.ts';
import { usePolled } from './poll.ts';

const EVERY_MS = 2_000;
/** A system with many parts takes long to ask, and is asked more rarely: the pause is this many times as long. */
const PAUSE_FACTOR = 5;
const LONGEST_PAUSE_MS = 10_000;

export function useIncidents(): { incidents: Incident[] | undefined; error: string | undefined } {
  const load = async () => {
    const began = performance.now();
    const { incidents } = await ask<{ incidents: Incident[] }>('incidents');
    return { incidents, tookMs: performance.now() - began };
  };
  const { value, error } = usePolled(load, ({ tookMs }) =>
    Math.min(Math.max(EVERY_MS, PAUSE_FACTOR * tookMs), LONGEST_PAUSE_MS),
  );
  // The last incidents stay through a failure, but an old "Nothing is wrong" would mislead.
  const isUnknown = error !== undefined && value?.incidents.length === 0;
  return { incidents: isUnknown ? undefined : value?.incidents, error };
}

function hrefOf({ path, query }: PageAddress): string {
  return href(path, query);
}

/** Answers whether anything is wrong, in the whole system or at one service. */
export function Incidents({ service }: { service?: string }) {
  const { incidents } = usePlatform();
  const shown = incidents?.filter(({ services }) => service === undefined || services.includes(service));
  if (shown?.length)
    return (
      <Panel title="What is wrong">
        <IncidentList incidents={shown} />
      </Panel>
    );
  if (service !== undefined) return null;
  return shown ? <p class="all-clear">Nothing is wrong.</p> : <p class="all-clear quiet">Asking the services…</p>;
}

export function IncidentList({ incidents }: { incidents: Incident[] }) {
  return (
    <ul class="incidents" aria-label="Incidents">
      {incidents.map((incident, place) => (
        <IncidentEntry key={`${incident.kind} ${incident.subject} ${place}`} incident={incident} />
      ))}
    </ul>
  );
}

function IncidentEntry({ incident: { kind, cause, error, holdsUp, cure } }: { incident: Incident }) {
  return (
    <li>
      <div>
        <p>
          <Badge tone="bad">{INCIDENT_TITLES[kind]}</Badge> <strong>{cause}.</strong>
        </p>
        {error && <p class="bad">{error}</p>}
        <p class="quiet">
          {holdsUp.map(({ text, page }, place) => (
            <span key={text}>
              {place === 0 ? 'It holds up ' : ', and '}
              {page ? <a href={hrefOf(page)}>{text}</a> : text}
              {place === holdsUp.length - 1 && '. '}
            </span>
          ))}
          {cure.advice}
          {kind === 'service-unready' && cure.command ? <code>: tradewind {cure.command}</code> : '.'}
        </p>
      </div>
      <a class="cure" href={hrefOf(cure.page)}>
        {cure.title}
      </a>
    </li>
  );
}
