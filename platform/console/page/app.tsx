import type { Outline } from '@tradewind/core/parts/outline-types.ts';
import { useEffect, useErrorBoundary, useReducer, useRef, useState } from 'preact/hooks';
import type { ConsolePage } from './extension.d.ts';
import type { Incident } from '../incidents/incident.ts';
import type { PlatformStatus } from '../status.ts';
import { href, parseAddress, type Address } from './address.ts';
import { ask, messageOf } from './api.ts';
import { countOf, formatCount } from './format.ts';
import { useIncidents } from './incidents.tsx';
import { Operator } from './operator.tsx';
import { builtInPages, operationPages, systemPages, type ListedPage } from './pages.ts';
import { Badge, Failure, Unknown } from './parts/layout.tsx';
import { KeptFailure } from './parts/notice.tsx';
import { noteDeparture, scrollToPlace } from './places.ts';
import { PlatformContext } from './platform.ts';
import { StaleCount, usePolled } from './poll.ts';
import { SearchField } from './search/field.tsx';

export function App({ ownPages, fault }: { ownPages: ConsolePage[]; fault?: string }) {
  const { value: status, error } = usePolled(() => ask<PlatformStatus>('status'), 1_000);
  // The system's outline is polled, since `tradewind start --watch` may change it.
  const { value: system, error: systemError } = usePolled(() => ask<Outline>('system'), 5_000);
  const [stale, countStale] = useReducer((sum: number, change: number) => sum + change, 0);
  const { incidents, error: incidentsError } = useIncidents();
  const failure = [error, systemError, incidentsError].find(Boolean);
  const address = useAddress();
  const [path = 'map', ...rest] = address.segments;
  const page = [...builtInPages, ...ownPages].find((each) => each.path === path);
  const heading = useRef<HTMLHeadingElement>(null);
  useArrival(address, () => heading.current?.focus({ preventScroll: true }));
  const { name = 'Tradewind' } = system ?? {};
  const { title: pageTitle = 'Not found' } = page ?? {};
  const title = [rest.at(-1), pageTitle, name].filter(Boolean).join(' · ');
  useEffect(() => void (document.title = title), [title]);
  return (
    <>
      <button class="skip" onClick={() => heading.current?.focus()}>
        Skip to the page
      </button>
      <header class="side">
        <a class="brand" href={href([])}>
          <svg viewBox="0 0 16 16" aria-hidden="true">
            <path d="M3 13V2c6 1 9 5 10 9H5v2z" />
          </svg>
          <span>
            {name} <small>Tradewind console</small>
          </span>
        </a>
        <nav aria-label="Pages">
          {[systemPages, ownPages, operationPages].map(
            (pages, at) =>
              pages.length > 0 && <Links key={at} pages={pages} current={path} status={status} incidents={incidents} />,
          )}
        </nav>
        <Operator />
        <Pulse status={status} error={error} isStale={stale > 0 || failure !== undefined} incidents={incidents} />
      </header>
      <main>
        <div class="top">
          <h1 ref={heading} tabIndex={-1}>
            {rest.length > 0 ? <a href={href([path])}>{pageTitle}</a> : pageTitle}
          </h1>
          <SearchField />
        </div>
        <Failure error={fault} />
        <Failure error={failure} />
        {system && (
          <PlatformContext.Provider value={{ system, status, incidents, ownPages }}>
            <StaleCount.Provider value={countStale}>
              <KeptFailure place={href(address.segments)}>
                <Content key={path} page={page} address={address} />
              </KeptFailure>
            </StaleCount.Provider>
          </PlatformContext.Provider>
        )}
      </main>
    </>
  );
}

function Content({ page, address: { segments, query } }: { page: ConsolePage | undefined; address: Address }) {
  const [error, reset] = useErrorBoundary() as [unknown, () => void];
  useEffect(() => void (error && reset()), [href(segments), query.toString()]);
  if (error)
    return (
      <div class="actions">
        <Failure error={`This page failed: ${messageOf(error)}`} />
        <button onClick={reset}>Try again</button>
      </div>
    );
  return page ? <page.Page rest={segments.slice(1)} query={query} /> : <Unknown what="page" name={segments[0]} />;
}

function Links(props: {
  pages: ListedPage[];
  current: string;
  status?: PlatformStatus;
  incidents: Incident[] | undefined;
}) {
  const { pages, current, status, incidents = [] } = props;
  return (
    <ul>
      {pages.map(({ path, title, attention }) => {
        const waiting = attention?.({ status, incidents }) ?? 0;
        return (
          <li key={path}>
            <a href={href([path])} aria-current={path === current ? 'page' : undefined}>
              {title} {waiting > 0 && <Badge tone="bad">{formatCount(waiting)}</Badge>}
            </a>
          </li>
        );
      })}
    </ul>
  );
}

function Pulse(props: {
  status?: PlatformStatus;
  error?: string;
  isStale: boolean;
  incidents: Incident[] | undefined;
}) {
  const { status, error, isStale } = props;
  const incidents = props.incidents?.length;
  const answering = isStale ? (
    <Badge tone="busy">partly out of date</Badge>
  ) : (
    <Badge tone={incidents === 0 ? 'good' : 'quiet'}>live</Badge>
  );
  return (
    <p class="pulse">
      {incidents ? (
        <a class="badge bad" href={href([])}>
          {countOf(incidents, 'incident')}
        </a>
      ) : null}
      <span role="status">{error === undefined ? status && answering : <Badge tone="bad">not answering</Badge>}</span>
      {status && (
        <span class="quiet">
          log on {status.brokers.log}
          <br />
          tasks on {status.brokers.tasks}
        </span>
      )}
    </p>
  );
}

function useAddress(): Address {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = ({ oldURL }: HashChangeEvent) => {
      noteDeparture(new URL(oldURL).hash);
      setHash(location.hash);
    };
    addEventListener('hashchange', follow);
    setHash(location.hash);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return parseAddress(hash);
}

/**
 * Moves the focus to the top when the page changes, and scrolls there unless the user goes back. A filter changes only the query, and keeps both.
 */
function useArrival({ segments }: Address, focus: () => void): void {
  const place = href(segments);
  const visited = useRef({ last: place, before: '' });
  useEffect(() => {
    document.querySelector('nav [aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
    const { last, before } = visited.current;
    if (last === place) return undefined;
    visited.current = { last: place, before: last };
    focus();
    return scrollToPlace(location.hash, place === before);
  }, [place]);
}
