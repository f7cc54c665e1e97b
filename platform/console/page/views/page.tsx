import type { ViewOutline } from '@tradewind/core/parts/outline-types.ts';
import type { Traffic } from '../../status.ts';
import type { PageProps } from '../extension.d.ts';
import { href, toQuery } from '../address.ts';
import { ask, call } from '../api.ts';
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
  const tenant = query.get('tenant') ?? undefined;
  const tabs = views.map((each) => ({
    title: idOf(each),
    href: href(['views', idOf(each)], { tenant }),
    current: each === view,
  }));
  return (
    <>
      {views.length > 1 && <Tabs label="Views" tabs={tabs} />}
      <div class="columns" key={idOf(view)}>
        <Summary view={view} />
        <RebuildPanel base={`/views/${idOf(view)}`} inPlace={view.tables !== undefined} />
      </div>
      {!view.tables && <Rows view={view} query={query} />}
    </>
  );
}

function Summary({ view: { name, service, version, key, reads, group, tables } }: { view: ViewOutline }) {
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
          fills: tables?.join(', '),
          parked: parked > 0 && <a href={href(['parked', group])}>{countOf(parked, 'record')}</a>,
        }}
      />
    </Panel>
  );
}

type Filters = Record<string, string | undefined>;

function Rows({ view, query }: { view: ViewOutline; query: URLSearchParams }) {
  const { hasTenants, firstTenant } = usePlatform().system;
  const tenant = query.get('tenant') || firstTenant;
  const filters: Filters = {
    ...(hasTenants && { tenant }),
    ...Object.fromEntries(view.by.map((field) => [field, query.get(field) ?? undefined])),
  };
  const at = (values: Filters) => href(['views', idOf(view)], values);
  return (
    <Panel title="Rows" aside={Object.keys(filters).length > 0 && <Filter values={filters} at={at} />}>
      {hasTenants && tenant === undefined ? (
        <TenantChoice at={(chosen) => at({ ...filters, tenant: chosen })} />
      ) : (
        <RowTable view={view} filters={filters} cursor={query.get('cursor') ?? undefined} />
      )}
    </Panel>
  );
}

/** Asks for a tenant. There is no list of tenants, so it offers those of the latest events. */
function TenantChoice({ at }: { at(tenant: string): string }) {
  const { value: traffic } = usePolled(() => ask<Traffic>('traffic'), 5_000);
  const seen = traffic?.services.flatMap(({ latest }) => latest.flatMap(({ tenant }) => tenant ?? []));
  const tenants = [...new Set(seen)].sort();
  return (
    <Empty>
      Each tenant has its own rows. Enter a tenant above
      {tenants.length > 0 ? ', or choose one that was active lately:' : '.'}
      {tenants.map((tenant, place) => (
        <span key={tenant}>
          {place > 0 && ','} <a href={at(tenant)}>{tenant}</a>
        </span>
      ))}
    </Empty>
  );
}

function RowTable({ view, filters, cursor }: { view: ViewOutline; filters: Filters; cursor: string | undefined }) {
  const { fields } = view;
  const path = `/views/${idOf(view)}/rows${toQuery({ ...filters, cursor, limit: PAGE_SIZE })}`;
  const load = () => call<{ items: Record<string, unknown>[]; nextCursor?: string }>('GET', path);
  const { value, error } = usePolled(load, 2_000, path);
  return (
    <>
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
    </>
  );
}

function toText(value: unknown): string {
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
}
