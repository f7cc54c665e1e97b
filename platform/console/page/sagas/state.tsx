import type { SagaSummary } from '@tradewind/sagas/inspection/schemas.ts';
import type { Tone } from '../extension.d.ts';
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

export function SagaState({ state }: { state: State }) {
  return <Badge tone={TONES[state] ?? 'busy'}>{STATE_TITLES[state]}</Badge>;
}
