import type { SagaOutline } from '@tradewind/core/parts/outline-types.ts';
import type { InterventionAction } from '@tradewind/core/sagas/inspection/intervene-all.ts';
import type { SagaList } from '@tradewind/core/sagas/inspection/schemas.ts';
import { useState } from 'preact/hooks';
import type { PageProps } from '../extension.d.ts';
import { findCertainHolder } from '../../incidents/holder.ts';
import type { Incident } from '../../incidents/incident.ts';
import { href, toQuery } from '../address.ts';
import { call } from '../api.ts';
import { formatCount } from '../format.ts';
import { IncidentList } from '../incidents.tsx';
import { Filter } from '../parts/find.tsx';
import { Empty, Failure, Panel, ServiceLink, Tabs, Unknown } from '../parts/layout.tsx';
import { Pager } from '../parts/table.tsx';
import { WithTenant } from '../parts/tenants.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { Delays } from './delays.tsx';
import { Flow, type Mark } from './flow.tsx';
import { Intervene } from './intervene.tsx';
import { OneSaga } from './one-saga.tsx';
import { Outage } from './outage.tsx';
import { STATE_TITLES } from './state.tsx';
import { SagaTable } from './table.tsx';

const PAGE_SIZE = '15';
/** The most sagas that need an operator which stand on top of the newest ones. */
const MAX_PINNED = '5';
/** A search or a count ends after this time, so that a page is quick however many sagas there are. */
const WITHIN_MS = '500';
/** The label of each filter's field, by its name in the address and the route. */
const FILTERS = { step: 'step', reason: 'reason', olderThan: 'older than, as 15m', newerThan: 'newer than, as 2d' };
/** The tab of this state has all sagas that need an operator, also those that are in another state. */
const NEEDS_OPERATOR = 'compensation-failed';
const selectionOf = (state: string) =>
  state === NEEDS_OPERATOR ? { needsOperator: 'true' } : { state, order: 'newest' };
const ACTIONS = new Map<string, InterventionAction[]>([
  ['all', ['resume', 'cancel']],
  ['open', ['resume', 'cancel']],
  ['running', ['cancel']],
  ['compensation-failed', ['resume']],
]);

/** Sagas that only wait for a paused worker or the like need no operator of their own. */
function countsOf(open: SagaList | undefined, incidents: Incident[]): Record<string, number | undefined> {
  if (!open) return {};
  const { counts, needOperator = 0, waiting = [] } = open;
  const held = waiting.filter((wait) => findCertainHolder(wait, incidents)).reduce((sum, { sagas }) => sum + sagas, 0);
  return { ...counts, [NEEDS_OPERATOR]: Math.max(counts[NEEDS_OPERATOR], needOperator - held) };
}

/** Only a saga whose step was rejected can be resumed, and the others that need an operator have no action for many. */
function actionsOf(state: string, open: SagaList | undefined): InterventionAction[] {
  const hasOnlyOthers = state === NEEDS_OPERATOR && open?.counts[NEEDS_OPERATOR] === 0;
  return hasOnlyOthers ? [] : (ACTIONS.get(state) ?? []);
}

export function SagasPage({ rest: [name, id], query }: PageProps) {
  const { sagas } = usePlatform().system;
  const saga = name === undefined ? sagas[0] : sagas.find((each) => each.name === name);
  if (name === undefined && !saga)
    return <Empty>This system has no saga. A saga sends commands to services, and undoes them if one fails.</Empty>;
  if (!saga) return <Unknown what="saga" name={name} />;
  if (id !== undefined)
    return (
      <WithTenant id={id} at={(scoped) => href(['sagas', saga.name, scoped])}>
        <OneSaga key={`${saga.name} ${id}`} saga={saga} id={id} />
      </WithTenant>
    );
  const tabs = sagas.map((each) => ({ title: each.name, href: href(['sagas', each.name]), current: each === saga }));
  return (
    <>
      {sagas.length > 1 && <Tabs label="Sagas" tabs={tabs} />}
      <SagaKind key={saga.name} saga={saga} query={query} />
    </>
  );
}

const readList = (name: string, query: Record<string, string | undefined>) =>
  call<SagaList>('GET', `/sagas/${name}${toQuery({ ...query, withinMs: WITHIN_MS })}`);

/** @param pinsStuck whether the sagas that need an operator come before the newest ones */
async function readPage(
  name: string,
  query: Record<string, string | undefined>,
  pinsStuck: boolean,
): Promise<SagaList> {
  const page = await readList(name, { ...query, limit: PAGE_SIZE });
  if (!pinsStuck || !page.needOperator) return page;
  const { sagas: stuck } = await readList(name, { needsOperator: 'true', limit: MAX_PINNED });
  return { ...page, sagas: [...stuck, ...page.sagas.filter(({ id }) => !stuck.some((each) => each.id === id))] };
}

function SagaKind({ saga, query }: { saga: SagaOutline; query: URLSearchParams }) {
  const { name, service } = saga;
  // To count sagas, the service must read them, so the polling intervals grow with their number.
  const { value: open, error: openError } = usePolled(
    () => readList(name, { limit: '0' }),
    ({ counts }) => Object.values(counts).reduce((ms, sagas) => ms + sagas, 1_000),
  );
  const { value: { ended } = {}, error: endedError } = usePolled(
    () => readList(name, { limit: '0', countEnded: 'true' }),
    (last) =>
      last.ended?.complete === false
        ? 3_600_000
        : 2_000 + 20 * ((last.ended?.confirmed ?? 0) + (last.ended?.cancelled ?? 0)),
  );
  const { incidents = [] } = usePlatform();
  const causes = incidents.filter(({ holdsUp }) => holdsUp.some(({ page }) => page?.path.join() === `sagas,${name}`));
  const endedMark = (tone: Mark['tone'], n = 0) =>
    ended && { tone: n > 0 ? tone : ('quiet' as const), text: `${formatCount(n)}${ended.complete ? '' : '+'}` };
  const markOf = (step: string): Mark | undefined => {
    const here = new Map(Object.entries(open?.atSteps ?? {})).get(step) ?? 0;
    return open && { tone: here > 0 ? 'busy' : 'quiet', text: `${formatCount(here)} here` };
  };
  return (
    <>
      <Failure error={openError ?? endedError} />
      {causes.length > 0 && (
        <Panel title="What holds them up">
          <IncidentList incidents={causes} />
        </Panel>
      )}
      <Search name={name} open={open} query={query} />
      <Panel title={`Steps of ${name}`} aside={<ServiceLink name={service} />}>
        <Flow
          saga={saga}
          markOf={markOf}
          outcomes={{ confirmed: endedMark('good', ended?.confirmed), cancelled: endedMark('quiet', ended?.cancelled) }}
        />
        <Outage saga={saga} told={open} />
      </Panel>
      <Delays list={open} />
    </>
  );
}

function Search({ name, open, query }: { name: string; open: SagaList | undefined; query: URLSearchParams }) {
  const [state, cursor] = [query.get('state') ?? 'all', query.get('cursor') ?? undefined];
  const fields = Object.entries(FILTERS);
  const filter = Object.fromEntries(fields.map(([field]) => [field, query.get(field) || undefined]));
  const at = (change: Record<string, string | undefined>) => href(['sagas', name], { state, ...filter, ...change });
  const toFilter = (values: Record<string, string>) =>
    Object.fromEntries(fields.map(([field, label]) => [field, values[label]?.trim() || undefined]));
  const { incidents = [] } = usePlatform();
  const [typed, setTyped] = useState(filter);
  const isFiltered = Object.values(filter).some(Boolean);
  // A filter may make the service read thousands of sagas for one page, so such a list is polled less often.
  const list = usePolled(
    () => readPage(name, { ...selectionOf(state), ...filter, cursor }, state === 'all' && !isFiltered && !cursor),
    isFiltered ? 10_000 : 2_000,
    at({ cursor }),
  );
  const counts: Record<string, number | undefined> = isFiltered ? {} : countsOf(open, incidents);
  return (
    <Panel title={name}>
      <Tabs
        label="States"
        tabs={Object.entries({ all: 'all', open: 'open', ...STATE_TITLES }).map(([each, title]) => ({
          title,
          href: at({ state: each }),
          current: each === state,
          count: counts[each],
        }))}
      />
      <Filter
        values={Object.fromEntries(fields.map(([field, label]) => [label, filter[field] ?? '']))}
        at={(values) => at(toFilter(values))}
        onType={(values) => setTyped(toFilter(values))}
      />
      <Conditions filter={filter} />
      <Failure error={list.error} />
      <SagaTable
        name={name}
        list={list.value}
        hasFailed={list.error !== undefined}
        onlyInNeed={state === NEEDS_OPERATOR}
      />
      <Pager cursor={cursor} next={list.value?.nextCursor} at={(next) => at({ cursor: next })} />
      <Intervene
        key={at(typed)}
        name={name}
        actions={actionsOf(state, open)}
        filter={typed}
        onPreview={() => (location.hash = at(typed))}
        onChange={list.refresh}
      />
    </Panel>
  );
}

/** Names the filters in use, since a field that is filled no longer shows its label. */
function Conditions({ filter }: { filter: Record<string, string | undefined> }) {
  const given = Object.entries(FILTERS).filter(([field]) => filter[field]);
  const words = given.map(([field, label]) => `${label.replace(/,.*/, '')} ${filter[field]}`);
  return words.length > 0 ? <p class="quiet">Filtered by: {words.join(', ')}</p> : null;
}
