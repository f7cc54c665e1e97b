import type { Outline } from '@tradewind/core/parts/outline-types.ts';
import { countInNeed } from '@tradewind/core/sagas/inspection/held-workers.ts';
import type { SagaList } from '@tradewind/core/sagas/inspection/schemas.ts';
import { useEffect, useErrorBoundary, useReducer, useRef, useState } from 'preact/hooks';
import type { ConsolePage } from './extension.d.ts';
import type { PlatformStatus } from '../status.ts';
import { href, parseAddress, type Address } from './address.ts';
import { ask, call, messageOf } from './api.ts';
import { formatCount } from './format.ts';
import { Operator } from './operator.tsx';
import { operationPages, systemPages, type ListedPage } from './pages.ts';
import { Badge, Failure, Unknown } from './parts/layout.tsx';
import { KeptFailure } from './parts/notice.tsx';
import { PlatformContext } from './platform.ts';
import { StaleCount, usePolled } from './poll.ts';
import { useWorkers } from './queues/workers.tsx';

export function App({ ownPages, fault }: { ownPages: ConsolePage[]; fault?: string }) {
  const { value: status, error } = usePolled(() => ask<PlatformStatus>('status'), 1_000);
  // The system's outline is polled, since `tradewind start --watch` may change it.
  const { value: system, error: systemError } = usePolled(() => ask<Outline>('system'), 5_000);
  const [stale, countStale] = useReducer((sum: number, change: number) => sum + change, 0);
  const needy = useSagasInNeed(system);
  const address = useAddress();
  const [path = 'map', ...rest] = address.segments;
  const page = [...systemPages, ...operationPages, ...ownPages].find((each) => each.path === path);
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
              pages.length > 0 && <Links key={at} pages={pages} current={path} status={status} needy={needy} />,
          )}
        </nav>
        <Operator />
        <Pulse status={status} error={error} isStale={stale > 0 || systemError !== undefined} />
      </header>
      <main>
        <h1 ref={heading} tabIndex={-1}>
          {rest.length > 0 ? <a href={href([path])}>{pageTitle}</a> : pageTitle}
        </h1>
        <Failure error={fault} />
        <Failure error={error ?? systemError} />
        {system && (
          <PlatformContext.Provider value={{ system, status, ownPages }}>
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

/** Polls how many sagas need an operator. A service that does not answer counts none. */
function useSagasInNeed(system: Outline | undefined): number {
  const names = system?.sagas.map(({ name }) => name) ?? [];
  const read = (name: string) => call<SagaList>('GET', `/sagas/${name}?limit=0`).catch(() => []);
  const { value: lists = [] } = usePolled(
    async () => (await Promise.all(names.map(read))).flat(),
    10_000,
    names.join(),
  );
  const { workers = [] } = useWorkers(lists.some(({ needOperator }) => needOperator) ? system : undefined);
  return lists.reduce((sum, list) => sum + countInNeed(list, workers), 0);
}

function Links(props: { pages: ListedPage[]; current: string; status?: PlatformStatus; needy: number }) {
  const { pages, current, status, needy } = props;
  return (
    <ul>
      {pages.map(({ path, title, attention }) => {
        const waiting = path === 'sagas' ? needy : ((status && attention?.(status)) ?? 0);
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

function Pulse({ status, error, isStale }: { status?: PlatformStatus; error?: string; isStale: boolean }) {
  const answering = isStale ? <Badge tone="busy">partly out of date</Badge> : <Badge tone="good">live</Badge>;
  return (
    <p class="pulse">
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
    const follow = () => setHash(location.hash);
    addEventListener('hashchange', follow);
    follow();
    return () => removeEventListener('hashchange', follow);
  }, []);
  return parseAddress(hash);
}

/**
 * Scrolls to the top and moves the focus there when the page changes. A filter changes only the query, and keeps both.
 */
function useArrival({ segments }: Address, focus: () => void): void {
  const place = href(segments);
  const last = useRef(place);
  useEffect(() => {
    document.querySelector('nav [aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
    if (last.current === place) return;
    last.current = place;
    scrollTo(0, 0);
    focus();
  }, [place]);
}
