import { describeWait } from '@tradewind/sagas/inspection/describe-wait.ts';
import type { SagaSummary } from '@tradewind/sagas/inspection/schemas.ts';
import type { Tone } from '../extension.d.ts';
import { formatCount, formatTime } from '../format.ts';
import { Badge } from '../parts/layout.tsx';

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

export function SagaState({ state }: { state: State }) {
  return <Badge tone={TONES[state] ?? 'busy'}>{STATE_TITLES[state]}</Badge>;
}
