import { describeWait } from '@tradewind/core/sagas/inspection/describe-wait.ts';
import { findHeld } from '@tradewind/core/sagas/inspection/held-workers.ts';
import { fetchLastErrors, type LastError } from '@tradewind/core/sagas/inspection/last-errors.ts';
import type { SagaSummary } from '@tradewind/core/sagas/inspection/schemas.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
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

/** Returns the held worker that keeps a saga waiting. A saga that waits only for such workers needs no operator. */
export function heldFor(
  { waits = [], needsOperator, failure }: SagaSummary,
  workers: WorkerReport[],
): WorkerReport | undefined {
  const concerned = waits.filter(({ step }) => !failure && (!needsOperator || step === needsOperator.step));
  return concerned.map((wait) => findHeld(wait, workers)).find(Boolean);
}

export function SagaState({
  saga: { state, needsOperator },
  held,
}: {
  saga: SagaSummary;
  held: WorkerReport | undefined;
}) {
  if (held)
    return <Badge tone="busy">{`${state}, ${held.status === 'paused' ? 'worker paused' : 'provider down'}`}</Badge>;
  if (needsOperator && state !== 'compensation-failed')
    return <Badge tone="bad">{`${state}, needs an operator`}</Badge>;
  return <Badge tone={TONES[state] ?? 'busy'}>{STATE_TITLES[state]}</Badge>;
}

/** Polls the last errors of the commands that a saga waits for. */
export function useLastErrors(saga: Pick<SagaSummary, 'waits'> | undefined): LastError[] {
  const commands = saga?.waits?.map(({ command }) => command?.id).join();
  return usePolled(() => fetchLastErrors(saga ?? {}, (path) => call('GET', path)), 5_000, commands).value ?? [];
}
