import type { SagaOutline } from '@tradewind/declaration/outline-types.ts';
import type { SagaList } from '@tradewind/sagas/inspection/schemas.ts';
import type { PageProps } from '../extension.d.ts';
import { href, toQuery } from '../address.ts';
import { call } from '../api.ts';
import { formatCount, formatTime } from '../format.ts';
import { Lookup } from '../parts/find.tsx';
import { Empty, Failure, Panel, ServiceLink, Tabs, Unknown } from '../parts/layout.tsx';
import { Pager, Table } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { Flow, type Mark } from './flow.tsx';
import { OneSaga } from './one-saga.tsx';
import { SagaState, STATE_TITLES } from './state.tsx';

const PAGE_SIZE = '15';

export function SagasPage({ rest: [name, id], query }: PageProps) {
  const { sagas } = usePlatform().system;
  const saga = name === undefined ? sagas[0] : sagas.find((each) => each.name === name);
  if (name === undefined && !saga)
    return <Empty>This system has no saga. A saga sends commands to services, and undoes them if one fails.</Empty>;
  if (!saga) return <Unknown what="saga" name={name} />;
  if (id !== undefined) return <OneSaga key={`${saga.name} ${id}`} saga={saga} id={id} />;
  const tabs = sagas.map((each) => ({ title: each.name, href: href(['sagas', each.name]), current: each === saga }));
  return (
    <>
      {sagas.length > 1 && <Tabs label="Sagas" tabs={tabs} />}
      <SagaKind
        key={saga.name}
        saga={saga}
        state={query.get('state') ?? 'all'}
        cursor={query.get('cursor') ?? undefined}
      />
    </>
  );
}

function SagaKind({ saga, state, cursor }: { saga: SagaOutline; state: string; cursor: string | undefined }) {
  const { name, service } = saga;
  const read = (query: Record<string, string | undefined>) => call<SagaList>('GET', `/sagas/${name}${toQuery(query)}`);
  const { value: open, error: openError } = usePolled(() => read({ limit: '0' }), 1_000);
  // To count ended sagas, the service must read them all, so the polling interval grows with their number.
  const { value: { ended } = {}, error: endedError } = usePolled(
    () => read({ limit: '0', countEnded: 'true' }),
    (last) => 2_000 + 20 * ((last.ended?.confirmed ?? 0) + (last.ended?.cancelled ?? 0)),
  );
  const list = usePolled(() => read({ state, cursor, limit: PAGE_SIZE }), 2_000, `${state} ${cursor}`);
  const counts: Record<string, number | undefined> = { ...open?.counts };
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
        <Flow
          saga={saga}
          markOf={markOf}
          outcomes={{ confirmed: endedMark('good', ended?.confirmed), cancelled: endedMark('quiet', ended?.cancelled) }}
        />
      </Panel>
      <Panel title="By state" aside={<Lookup label={open?.idField ?? 'id'} at={(id) => href(['sagas', name, id])} />}>
        <Tabs
          label="States"
          tabs={Object.entries({ all: 'all', ...STATE_TITLES }).map(([each, title]) => ({
            title,
            href: href(['sagas', name], { state: each }),
            current: each === state,
            count: counts[each],
          }))}
        />
        <Failure error={list.error} />
        <SagaTable name={name} list={list.value} />
        <Pager
          cursor={cursor}
          next={list.value?.nextCursor}
          at={(at) => href(['sagas', name], { state, cursor: at })}
        />
      </Panel>
    </>
  );
}

function SagaTable({ name, list }: { name: string; list: SagaList | undefined }) {
  return (
    <Table
      label={`Sagas of ${name}`}
      columns={[list?.idField ?? 'id', 'state', 'step or reason', 'started', 'last change']}
      rows={list?.sagas.map(({ id, state, steps, reason, failure, startedAt, updatedAt }) => ({
        key: id,
        cells: [
          <a class="id long" href={href(['sagas', name, id])}>
            {id}
          </a>,
          <SagaState state={state} />,
          failure ? `${failure.step}: ${failure.detail}` : steps.join(', ') || reason,
          <time dateTime={startedAt}>{formatTime(startedAt)}</time>,
          <time dateTime={updatedAt}>{formatTime(updatedAt)}</time>,
        ],
      }))}
      empty={
        list?.nextCursor === undefined ? 'There is none.' : 'There is none among these. The next page may have some.'
      }
    />
  );
}
