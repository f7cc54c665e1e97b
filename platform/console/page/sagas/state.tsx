import { describeWait } from '@tradewind/core/sagas/inspection/describe-wait.ts';
import { fetchLastErrors, type LastError } from '@tradewind/core/sagas/inspection/last-errors.ts';
import type { SagaSummary } from '@tradewind/core/sagas/inspection/schemas.ts';
import type { Tone } from '../extension.d.ts';
import { call } from '../api.ts';
import { formatCount, formatTime } from '../format.ts';
import { Badge } from '../parts/layout.tsx';
import { usePolled } from '../poll.ts';

type State = SagaSummary['state'];

export const STATE_TITLES: Record<State, string> = {
  running: 'running',
  completing: 'completing',
  compensating: 'compensating',
  'compensation-failed': 'needs an operator',
  confirmed: 'confirmed',
  cancelled: 'cancelled',
};
const TONES: Partial<Record<State, Tone>> = { 'compensation-failed': 'bad', confirmed: 'good', cancelled: 'quiet' };

const MAX_WAITS = 3;

/** Says what a saga waits for. Of many steps, such as the items of a list, only the first are named. */
export function Waits({ waits = [] }: Pick<SagaSummary, 'waits'>) {
  const more = waits.length > MAX_WAITS ? [`${formatCount(waits.length - MAX_WAITS)} more`] : [];
  return <>{[...waits.slice(0, MAX_WAITS).map((wait) => describeWait(wait, formatTime)), ...more].join('; ')}</>;
}

export function SagaState({ state, needsOperator }: Pick<SagaSummary, 'state' | 'needsOperator'>) {
  if (needsOperator && state !== 'compensation-failed')
    return <Badge tone="bad">{`${state}, needs an operator`}</Badge>;
  return <Badge tone={TONES[state] ?? 'busy'}>{STATE_TITLES[state]}</Badge>;
}

/** Polls the last errors of the commands that a saga waits for. */
export function useLastErrors(saga: Pick<SagaSummary, 'waits'> | undefined): LastError[] {
  const commands = saga?.waits?.map(({ command }) => command?.id).join();
  return usePolled(() => fetchLastErrors(saga ?? {}, (path) => call('GET', path)), 5_000, commands).value ?? [];
}
