import type { SagaOutline } from '@tradewind/core/parts/outline-types.ts';
import { countInNeed, findHeld } from '@tradewind/core/sagas/inspection/held-workers.ts';
import type { InterventionAction } from '@tradewind/core/sagas/inspection/intervene-all.ts';
import type { SagaList, SagaSummary } from '@tradewind/core/sagas/inspection/schemas.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import { useState } from 'preact/hooks';
import type { PageProps } from '../extension.d.ts';
import { href, toQuery } from '../address.ts';
import { call } from '../api.ts';
import { formatCount, formatTime } from '../format.ts';
import { Filter, Lookup } from '../parts/find.tsx';
import { Empty, Failure, Panel, ServiceLink, Tabs, Unknown } from '../parts/layout.tsx';
import { Pager, Table } from '../parts/table.tsx';
import { WithTenant } from '../parts/tenants.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { HeldWorkers, useWorkers } from '../queues/workers.tsx';
import { Delays } from './delays.tsx';
import { Flow, type Mark } from './flow.tsx';
import { Intervene } from './intervene.tsx';
import { OneSaga } from './one-saga.tsx';
import { Outage } from './outage.tsx';
import { heldFor, SagaState, STATE_TITLES, useLastErrors, Waits } from './state.tsx';

const PAGE_SIZE = '15';
/** The label of each filter's field, by its name in the address and the route. */
const FILTERS = { step: 'step', reason: 'reason', olderThan: 'older than, as 15m', newerThan: 'newer than, as 2d' };
/** The tab of this state has all sagas that need an operator, also those that are in another state. */
const NEEDS_OPERATOR = 'compensation-failed';
const selectionOf = (state: string) => (state === NEEDS_OPERATOR ? { needsOperator: 'true' } : { state });
const countsOf = (open: SagaList | undefined, workers: WorkerReport[]) => ({
  ...open?.counts,
  [NEEDS_OPERATOR]: open && countInNeed(open, workers),
});
const ACTIONS = new Map<string, InterventionAction[]>([
  ['all', ['resume', 'cancel']],
  ['open', ['resume', 'cancel']],
  ['running', ['cancel']],
  ['compensation-failed', ['resume']],
]);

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
  call<SagaList>('GET', `/sagas/${name}${toQuery(query)}`);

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
  const { system } = usePlatform();
  const { waiting = [] } = open ?? {};
  const { workers = [] } = useWorkers(waiting.length > 0 ? system : undefined);
  const endedMark = (tone: Mark['tone'], n = 0) =>
    ended && { tone: n > 0 ? tone : ('quiet' as const), text: `${formatCount(n)}${ended.complete ? '' : '+'}` };
  const markOf = (step: string): Mark | undefined => {
    const here = new Map(Object.entries(open?.atSteps ?? {})).get(step) ?? 0;
    return open && { tone: here > 0 ? 'busy' : 'quiet', text: `${formatCount(here)} here` };
  };
  return (
    <>
      <Panel title={name} aside={<ServiceLink name={service} />}>
        <Failure error={openError ?? endedError} />
        <HeldWorkers held={waiting.map((each) => findHeld(each, workers))} />
        <Outage saga={saga} told={open} />
        <Flow
          saga={saga}
          markOf={markOf}
          outcomes={{ confirmed: endedMark('good', ended?.confirmed), cancelled: endedMark('quiet', ended?.cancelled) }}
        />
      </Panel>
      <Delays list={open} />
      <Search name={name} open={open} workers={workers} query={query} />
    </>
  );
}

function Search({
  name,
  open,
  workers,
  query,
}: {
  name: string;
  open: SagaList | undefined;
  workers: WorkerReport[];
  query: URLSearchParams;
}) {
  const [state, cursor] = [query.get('state') ?? 'all', query.get('cursor') ?? undefined];
  const fields = Object.entries(FILTERS);
  const filter = Object.fromEntries(fields.map(([field]) => [field, query.get(field) || undefined]));
  const at = (change: Record<string, string | undefined>) => href(['sagas', name], { state, ...filter, ...change });
  const toFilter = (values: Record<string, string>) =>
    Object.fromEntries(fields.map(([field, label]) => [field, values[label]?.trim() || undefined]));
  const [typed, setTyped] = useState(filter);
  const isFiltered = Object.values(filter).some(Boolean);
  // A filter may make the service read thousands of sagas for one page, so such a list is polled less often.
  const list = usePolled(
    () => readList(name, { ...selectionOf(state), ...filter, cursor, limit: PAGE_SIZE }),
    isFiltered ? 10_000 : 2_000,
    at({ cursor }),
  );
  const counts: Record<string, number | undefined> = isFiltered ? {} : countsOf(open, workers);
  return (
    <Panel title="By state" aside={<Lookup label={open?.idField ?? 'id'} at={(id) => href(['sagas', name, id])} />}>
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
      <SagaTable name={name} list={list.value} workers={workers} onlyInNeed={state === NEEDS_OPERATOR} />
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

function StepWithError({ step, waits }: { step: string } & Pick<SagaSummary, 'waits'>) {
  const [last] = useLastErrors({ waits });
  return <>{last ? `${last.step}: ${last.error}` : step}</>;
}

function StepOrReason({ saga, isHeld }: { saga: SagaSummary; isHeld: boolean }) {
  const { steps, stoppedAt = [], waits, reason, failure, needsOperator } = saga;
  if (failure) return <>{`${failure.step}: ${failure.detail}`}</>;
  if (needsOperator && !isHeld) return <StepWithError step={needsOperator.step} waits={waits} />;
  return <>{steps.join(', ') || [stoppedAt.join(', '), reason].filter(Boolean).join(': ')}</>;
}

function SagaTable(props: { name: string; list: SagaList | undefined; workers: WorkerReport[]; onlyInNeed: boolean }) {
  const { name, list, workers, onlyInNeed } = props;
  return (
    <Table
      label={`Sagas of ${name}`}
      columns={[list?.idField ?? 'id', 'state', 'step or reason', 'waits for', 'since', 'started']}
      rows={list?.sagas.flatMap((saga) => {
        const { id, waits, startedAt, updatedAt, since = updatedAt } = saga;
        const held = heldFor(saga, workers);
        if (held && onlyInNeed) return [];
        return {
          key: id,
          cells: [
            <a class="id long" href={href(['sagas', name, id])}>
              {id}
            </a>,
            <SagaState saga={saga} held={held} />,
            <StepOrReason saga={saga} isHeld={held !== undefined} />,
            <Waits waits={waits} />,
            <time dateTime={since}>{formatTime(since)}</time>,
            <time dateTime={startedAt}>{formatTime(startedAt)}</time>,
          ],
        };
      })}
      empty={
        list?.nextCursor === undefined ? 'There is none.' : 'There is none among these. The next page may have some.'
      }
    />
  );
}
