import type { SagaList, SagaSummary } from '@tradewind/core/sagas/inspection/schemas.ts';
import { fetchLastErrors, type LastError } from '@tradewind/core/sagas/inspection/last-errors.ts';
import { findHeldBy } from '../../incidents/saga-cause.ts';
import { firstLineOf } from '../../incidents/words.ts';
import { href } from '../address.ts';
import { call } from '../api.ts';
import { formatTime } from '../format.ts';
import { Table } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { SagaState, Waits } from './state.tsx';

/** A saga that has been at its step for less than this is not asked for its errors. */
const ASKED_FROM_MS = 2_000;

interface Props {
  name: string;
  list: SagaList | undefined;
  hasFailed: boolean;
  /** Whether the sagas that an incident holds up are left out. */
  onlyInNeed: boolean;
}

export function SagaTable({ name, list, hasFailed, onlyInNeed }: Props) {
  const { incidents = [] } = usePlatform();
  const errors = useLastErrors(list?.sagas ?? []);
  return (
    <Table
      label={`Sagas of ${name}`}
      columns={[list?.idField ?? 'id', 'state', 'step or reason', 'waits for', 'since', 'started']}
      hasFailed={hasFailed}
      rows={list?.sagas.flatMap((saga) => {
        const { id, waits, startedAt, updatedAt, since = updatedAt } = saga;
        const cause = findHeldBy(saga, incidents);
        const last = waits && errors?.get(id);
        if (cause && onlyInNeed) return [];
        return {
          key: id,
          cells: [
            <a class="id long" href={href(['sagas', name, id])}>
              {id}
            </a>,
            <SagaState saga={saga} cause={cause} isFailing={last !== undefined} />,
            describeStep(saga, last),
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

/** Polls the last error of each listed saga that has waited for an answer for a while. */
function useLastErrors(sagas: SagaSummary[]): Map<string, LastError | undefined> | undefined {
  const late = sagas.filter(
    ({ waits, since = '' }) => waits?.some(({ command }) => command) && Date.now() - Date.parse(since) >= ASKED_FROM_MS,
  );
  const read = async (saga: SagaSummary) => {
    const [last] = await fetchLastErrors(saga, (path) => call('GET', path));
    return [saga.id, last] as const;
  };
  return usePolled(async () => new Map(await Promise.all(late.map(read))), 5_000, late.map(({ id }) => id).join())
    .value;
}

function describeStep({ steps, stoppedAt = [], reason, failure }: SagaSummary, last: LastError | undefined): string {
  if (failure) return `${failure.step}: ${failure.detail}`;
  if (last) return `${last.step}: ${firstLineOf(last.error)}`;
  return steps.join(', ') || [stoppedAt.join(', '), reason].filter(Boolean).join(': ');
}
