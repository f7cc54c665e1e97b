import type { ViewOutline } from '@tradewind/core/parts/outline-types.ts';
import { describeCondition, type Condition } from '@tradewind/core/views/life-cycle/condition.ts';
import { describeGap } from '@tradewind/core/views/life-cycle/gap.ts';
import type { ViewStatus } from '@tradewind/core/views/life-cycle/schemas.ts';
import type { PageProps, Tone } from '../extension.d.ts';
import { href, toQuery } from '../address.ts';
import { call } from '../api.ts';
import { countOf, formatTime } from '../format.ts';
import { Filter } from '../parts/find.tsx';
import { Badge, Empty, Facts, Failure, Panel, ServiceLink, Tabs, Unknown } from '../parts/layout.tsx';
import { Pager, Table } from '../parts/table.tsx';
import { TenantChoice } from '../parts/tenants.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { ROW_KEY } from '../search/find.ts';
import { FieldValue } from '../search/related.tsx';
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

const TONES: Partial<Record<Condition, Tone>> = { current: 'good', behind: 'busy', 'being-built': 'busy' };

function ConditionBadge({ condition, behind }: ViewStatus) {
  return (
    <Badge tone={TONES[condition] ?? 'bad'}>
      {condition === 'behind' && `${countOf(behind, 'record')} `}
      {describeCondition(condition)}
    </Badge>
  );
}

function Summary({ view }: { view: ViewOutline }) {
  const { name, service, version, key, reads, group, tables } = view;
  const { parked = 0 } = usePlatform().status?.groups.find((each) => each.group === group) ?? {};
  const { value, error } = usePolled(
    () => call<ViewStatus>('GET', `/views/${idOf(view)}?brief=true&dated=true`),
    1_000,
  );
  return (
    <Panel title={name} aside={value && error === undefined && <ConditionBadge {...value} />}>
      <Failure error={error} />
      {value && <Gaps {...value} />}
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

/** Says what the rows lack, and how to get dropped events back. */
function Gaps({ name, group, gaps = [], behindSince }: ViewStatus) {
  return (
    <>
      {behindSince && <p>Its oldest unread event is from {formatTime(behindSince)}.</p>}
      {gaps.map((gap) => (
        <Failure key={gap.detail} error={describeGap(name, gap)} />
      ))}
      {gaps.some(({ detail }) => detail.includes('--dropped')) && (
        <p>
          No rebuild of this version folds{' '}
          <a href={href(['parked', group], { state: 'dropped' })}>the dropped events</a>. To get them back, correct the
          handler and raise the <code>version</code>.
        </p>
      )}
    </>
  );
}

type Filters = Record<string, string | undefined>;

function Rows({ view, query }: { view: ViewOutline; query: URLSearchParams }) {
  const { hasTenants, firstTenant } = usePlatform().system;
  const tenant = query.get('tenant') || firstTenant;
  const filters: Filters = {
    ...(hasTenants && { tenant }),
    [ROW_KEY]: query.get(ROW_KEY) ?? undefined,
    ...Object.fromEntries(view.by.map((field) => [field, query.get(field) ?? undefined])),
  };
  const at = (values: Filters) => href(['views', idOf(view)], values);
  return (
    <Panel title="Rows" aside={<Filter values={filters} at={at} labels={{ [ROW_KEY]: view.key ?? 'key' }} />}>
      {hasTenants && tenant === undefined ? (
        <TenantChoice at={(chosen) => at({ ...filters, tenant: chosen })}>
          Each tenant has its own rows. Enter a tenant above
        </TenantChoice>
      ) : (
        <RowTable view={view} filters={filters} cursor={query.get('cursor') ?? undefined} />
      )}
    </Panel>
  );
}

function RowTable({ view, filters, cursor }: { view: ViewOutline; filters: Filters; cursor: string | undefined }) {
  const { fields } = view;
  const { firstTenant } = usePlatform().system;
  const tenant = filters['tenant'] === firstTenant ? undefined : filters['tenant'];
  const path = `/views/${idOf(view)}/rows${toQuery({ ...filters, cursor, limit: PAGE_SIZE })}`;
  const load = () => call<{ items: Record<string, unknown>[]; nextCursor?: string }>('GET', path);
  const { value, error } = usePolled(load, 2_000, path);
  return (
    <>
      <Failure error={error} />
      <Table
        label={`Rows of ${view.name}`}
        columns={fields}
        rows={value?.items.map((row, at) => ({
          key: String(at),
          cells: fields.map((field) => (
            <FieldValue field={field === view.key ? 'id' : field} value={row[field]} tenant={tenant} />
          )),
        }))}
        hasFailed={error !== undefined}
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
