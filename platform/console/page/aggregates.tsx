import type { PastState } from '@tradewind/core/aggregates/runtime/past-state.ts';
import { describeAttribution } from '@tradewind/messages/principal.ts';
import { scopedTarget } from '@tradewind/messages/tenant.ts';
import { AGGREGATES_PATH, href } from './address.ts';
import { call } from './api.ts';
import type { PageProps } from './extension.d.ts';
import { formatExactTime } from './format.ts';
import { Filter, Lookup } from './parts/find.tsx';
import { Empty, Failure, IdLink, Json, Panel, Tabs, Unknown } from './parts/layout.tsx';
import { Table } from './parts/table.tsx';
import { WithTenant } from './parts/tenants.tsx';
import { usePlatform } from './platform.ts';
import { usePolled } from './poll.ts';
import { Related } from './search/related.tsx';

const AT = 'version or ISO time';

export function AggregatesPage({ rest: [chosen, id], query }: PageProps) {
  const { services, hasTenants } = usePlatform().system;
  const all = services.flatMap(({ name: service, parts }) =>
    parts.filter(({ kind }) => kind === 'aggregate').map(({ name }) => `${service}.${name}`),
  );
  const name = chosen ?? all[0];
  if (name === undefined) return <Empty>This system declares no aggregate.</Empty>;
  if (!all.includes(name)) return <Unknown what="aggregate" name={name} />;
  const tabs = all.map((each) => ({ title: each, href: href([AGGREGATES_PATH, each]), current: each === name }));
  const lookup = (
    <Lookup label={hasTenants ? 'tenant/id' : 'id'} at={(wanted) => href([AGGREGATES_PATH, name, wanted])} />
  );
  return (
    <>
      <Tabs label="Aggregates" tabs={tabs} />
      <Panel title={id === undefined ? name : `${name} ${id}`} aside={lookup}>
        {id === undefined ? (
          <Empty>Enter an id to see its state, now or in the past.</Empty>
        ) : (
          <WithTenant id={id} at={(scoped) => href([AGGREGATES_PATH, name, scoped])}>
            <Past key={`${name} ${id}`} name={name} id={id} at={query.get('at') ?? undefined} />
          </WithTenant>
        )}
      </Panel>
    </>
  );
}

function Past({ name, id, at }: { name: string; id: string; at: string | undefined }) {
  const path = scopedTarget(id, (own) => `/aggregates/${name}/${own}`, { at });
  const { value: past, error } = usePolled(() => call<PastState>('GET', path), 5_000, path);
  const hrefAt = (moment: number | string | undefined) => href([AGGREGATES_PATH, name, id], { at: moment?.toString() });
  return (
    <>
      <div class="actions">
        {past && (
          <>
            <strong>
              Version {past.version} of {past.latest}
            </strong>
            {past.version > 0 && <a href={hrefAt(past.version - 1)}>Earlier</a>}
            {past.version < past.latest && <a href={hrefAt(past.version + 1)}>Later</a>}
            {at !== undefined && <a href={hrefAt(undefined)}>Now</a>}
          </>
        )}
        <Filter values={{ [AT]: at }} at={(values) => hrefAt(values[AT])} />
      </div>
      <Failure error={error} />
      {past && <Related id={id} here={href([AGGREGATES_PATH, name, id])} />}
      {past && (
        <div class="columns wider-left">
          <Table
            label="Events up to this version"
            columns={['version', 'time', 'event', 'for', 'by', 'data']}
            rows={past.events.toReversed().map(({ version, time, type, correlationId, data, ...who }) => ({
              key: String(version),
              cells: [
                <a href={hrefAt(version)}>{version}</a>,
                formatExactTime(time),
                type,
                <IdLink id={correlationId} />,
                describeAttribution(who),
                JSON.stringify(data),
              ],
            }))}
            empty="This is the state before the first event."
          />
          <Json value={past.state} />
        </div>
      )}
    </>
  );
}
