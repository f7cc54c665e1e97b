import type { ViewOutline } from '@tradewind/declaration/outline-types.ts';
import type { PageProps } from '../extension.d.ts';
import { href, toQuery } from '../address.ts';
import { call } from '../api.ts';
import { countOf } from '../format.ts';
import { Filter } from '../parts/find.tsx';
import { Badge, Empty, Facts, Failure, Panel, ServiceLink, Tabs, Unknown } from '../parts/layout.tsx';
import { Pager, Table } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { RebuildPanel } from './rebuild.tsx';

const PAGE_SIZE = '20';

const idOf = ({ service, name }: ViewOutline) => `${service}.${name}`;

export function ViewsPage({ rest: [id], query }: PageProps) {
  const { views } = usePlatform().system;
  const view = id === undefined ? views[0] : views.find((each) => idOf(each) === id);
  if (id === undefined && !view)
    return (
      <Empty>
        This system declares no view. The lag of hand-written consumers is under <a href={href(['queues'])}>Queues</a>.
      </Empty>
    );
  if (!view) return <Unknown what="view" name={id} />;
  const tabs = views.map((each) => ({ title: idOf(each), href: href(['views', idOf(each)]), current: each === view }));
  return (
    <>
      {views.length > 1 && <Tabs label="Views" tabs={tabs} />}
      <div class="columns" key={idOf(view)}>
        <Summary view={view} />
        <RebuildPanel base={`/views/${idOf(view)}`} />
      </div>
      <Rows view={view} query={query} />
    </>
  );
}

function Summary({ view: { name, service, version, key, reads, group } }: { view: ViewOutline }) {
  const { lag, parked = 0 } = usePlatform().status?.groups.find((each) => each.group === group) ?? {};
  const behind = lag ? (
    <Badge tone="busy">{countOf(lag, 'record')} behind</Badge>
  ) : (
    <Badge tone="good">up to date</Badge>
  );
  return (
    <Panel title={name} aside={lag !== undefined && behind}>
      <Facts
        facts={{
          service: <ServiceLink name={service} />,
          version,
          key,
          folds: reads.join(', '),
          parked: parked > 0 && <a href={href(['parked', group])}>{countOf(parked, 'record')}</a>,
        }}
      />
    </Panel>
  );
}

function Rows({ view, query }: { view: ViewOutline; query: URLSearchParams }) {
  const { fields } = view;
  const by = usePlatform().system.hasTenants ? ['tenant', ...view.by] : view.by;
  const filters = Object.fromEntries(by.map((field) => [field, query.get(field) ?? undefined]));
  const cursor = query.get('cursor') ?? undefined;
  const path = `/views/${idOf(view)}/rows${toQuery({ ...filters, cursor, limit: PAGE_SIZE })}`;
  const load = () => call<{ items: Record<string, unknown>[]; nextCursor?: string }>('GET', path);
  const { value, error } = usePolled(load, 2_000, path);
  const form = <Filter values={filters} at={(values) => href(['views', idOf(view)], values)} />;
  return (
    <Panel title="Rows" aside={by.length > 0 && form}>
      <Failure error={error} />
      <Table
        label={`Rows of ${view.name}`}
        columns={fields}
        rows={value?.items.map((row, at) => ({ key: String(at), cells: fields.map((field) => toText(row[field])) }))}
        empty={Object.values(filters).some(Boolean) ? 'No row has these values.' : 'The view has no rows yet.'}
      />
      <Pager
        cursor={cursor}
        next={value?.nextCursor}
        at={(at) => href(['views', idOf(view)], { ...filters, cursor: at })}
      />
    </Panel>
  );
}

function toText(value: unknown): string {
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
}
