import { describeWait } from '@tradewind/core/sagas/inspection/describe-wait.ts';
import type { SagaStory, SagaSummary } from '@tradewind/core/sagas/inspection/schemas.ts';
import { INCIDENT_TITLES, type Incident } from '../../incidents/incident.ts';
import type { Get } from '../../incidents/observe.ts';
import { findHeldBy, findSagaCause, type SagaCause } from '../../incidents/saga-cause.ts';
import type { Tone } from '../extension.d.ts';
import { call } from '../api.ts';
import { formatCount, formatTime } from '../format.ts';
import { Badge } from '../parts/layout.tsx';
import { usePlatform } from '../platform.ts';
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

/** @param props `cause` is the incident that holds the saga up, which then needs no operator of its own. */
export function SagaState({
  saga: { state, needsOperator },
  cause,
  isFailing,
}: {
  saga: SagaSummary;
  cause: Incident | undefined;
  isFailing: boolean;
}) {
  if (cause) return <Badge tone="bad">{`${state}, ${INCIDENT_TITLES[cause.kind]}`}</Badge>;
  if (isFailing && !needsOperator) return <Badge tone="bad">{`${state}, failing`}</Badge>;
  if (needsOperator && state !== 'compensation-failed')
    return <Badge tone="bad">{`${state}, needs an operator`}</Badge>;
  return <Badge tone={TONES[state] ?? 'busy'}>{STATE_TITLES[state]}</Badge>;
}

/** Polls why a saga does not go on. The incident that stops all sagas at its step is known at once. */
export function useCause(saga: (SagaSummary & Pick<SagaStory, 'group'>) | undefined): SagaCause {
  const { incidents = [] } = usePlatform();
  const get: Get = <Body,>(path: string) => call<Body>('GET', path).catch(() => undefined);
  const awaited = saga?.waits?.map(({ command, saga: kin }) => command?.id ?? kin);
  const { value } = usePolled(
    async () => saga && findSagaCause(saga, incidents, get),
    5_000,
    JSON.stringify([awaited, incidents.map(({ kind, subject }) => kind + subject)]),
  );
  const known = saga && findHeldBy(saga, incidents);
  return { lastErrors: [], ...value, ...(known && { incident: known }) };
}
