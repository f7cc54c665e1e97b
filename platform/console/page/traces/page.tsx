import type { PageProps } from '../extension.d.ts';
import { CORRELATION_ID } from '../../traces/attributes.ts';
import type { TraceSummary } from '../../traces/store.ts';
import { href, SEARCH_PATH } from '../address.ts';
import { ask } from '../api.ts';
import { formatDuration, formatTime } from '../format.ts';
import { Badge, Failure, IdLink, Panel, Tabs } from '../parts/layout.tsx';
import { Filter } from '../parts/find.tsx';
import { Pager, Table } from '../parts/table.tsx';
import { hueOf, usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { SagaLinks } from '../sagas/links.tsx';
import { TracePanel, useTrace } from './trace.tsx';

const PAGE_SIZE = 30;
const FILTERS: { show: string; title: string; has(trace: TraceSummary): boolean }[] = [
  {
    show: '',
    title: 'with messages or errors',
    has: ({ correlationIds, failed }) => failed || correlationIds.length > 0,
  },
  { show: 'failed', title: 'failed', has: ({ failed, status }) => failed || status !== undefined },
  { show: 'all', title: 'all', has: () => true },
];

export function TracesPage({ rest: [id], query }: PageProps) {
  return id === undefined ? <RecentTraces query={query} /> : <OneTrace id={id} />;
}

function OneTrace({ id }: { id: string }) {
  const trace = useTrace(id);
  const { spans = [] } = trace.value ?? {};
  const ids = [...new Set(spans.map(({ attributes }) => attributes[CORRELATION_ID]))].filter(
    (each) => typeof each === 'string',
  );
  const [first] = ids;
  return (
    <>
      <p class="lead actions">
        <span>
          {spans.length > 0 && !ids.includes(id) ? 'Request' : 'Id'} <code>{id}</code>
        </span>
        {trace.value && <SagaLinks ids={spans.length === 0 ? [id] : ids} />}
        {first !== undefined && <a href={href([SEARCH_PATH, first])}>All with the id {first}</a>}
      </p>
      <TracePanel trace={trace} />
    </>
  );
}

/** Returns a page cursor that sorts by the trace's start. Unlike an index, it stays valid when new traces arrive. */
function cursorOf({ startedAt, traceId }: TraceSummary): string {
  return `${startedAt.toFixed(3)}-${traceId}`;
}

function mentions({ name, services, correlationIds, traceId, terms }: TraceSummary, text: string): boolean {
  const wanted = text.trim().toLowerCase();
  // Many a random id has the three digits of a status somewhere in it.
  if (/^\d{3}$/.test(wanted)) return [...terms, ...correlationIds].some((each) => each.split('/').includes(wanted));
  return [name, traceId, ...services, ...correlationIds, ...terms].join(' ').toLowerCase().includes(wanted);
}

function RecentTraces({ query }: { query: URLSearchParams }) {
  const { show = '', search = '', cursor } = Object.fromEntries(query);
  const { system } = usePlatform();
  const { value, error } = usePolled(() => ask<{ traces: TraceSummary[] }>('traces'), 2_000);
  const traces = value?.traces
    .filter((trace) => FILTERS.find((filter) => filter.show === show)?.has(trace))
    .filter((trace) => mentions(trace, search) && (cursor === undefined || cursorOf(trace) <= cursor))
    .sort((one, other) => (cursorOf(one) < cursorOf(other) ? 1 : -1));
  const next = traces?.[PAGE_SIZE];
  const aside = <Filter values={{ search }} at={(values) => href(['traces'], { show: show || 'all', ...values })} />;
  return (
    <Panel title="Recent traces" aside={aside}>
      <Tabs
        label="Kinds of traces"
        tabs={FILTERS.map((each) => ({
          title: each.title,
          href: href(['traces'], { show: each.show, search }),
          current: each.show === show,
        }))}
      />
      <Failure error={error} />
      <Table
        label="Recent traces"
        columns={['time', 'first span', 'id', 'services', { number: 'took' }]}
        rows={traces
          ?.slice(0, PAGE_SIZE)
          .map(({ traceId, name, startedAt, endedAt, services, correlationIds, failed, status }) => ({
            key: traceId,
            cells: [
              <time>{formatTime(startedAt)}</time>,
              <>
                <a href={href(['traces', traceId])}>{name}</a>{' '}
                {(failed || status) && <Badge tone={failed ? 'bad' : 'quiet'}>{status ?? 'failed'}</Badge>}
              </>,
              correlationIds[0] !== undefined && <IdLink id={correlationIds[0]} />,
              <span class="dots" role="img" aria-label={services.join(', ')} title={services.join(', ')}>
                {services.map((service) => (
                  <span key={service} class="service" style={hueOf(system, service)} />
                ))}
              </span>,
              formatDuration(endedAt - startedAt),
            ],
          }))}
        empty={
          <>
            There is none. <a href={href(['routes'])}>Send a request</a> from here, and it is traced. Where services are
            processes of their own, only failures are, until tracing is switched on: see docs/operate/monitoring.md.
          </>
        }
      />
      <Pager
        cursor={cursor}
        next={next && cursorOf(next)}
        at={(at) => href(['traces'], { show, search, cursor: at })}
      />
    </Panel>
  );
}
