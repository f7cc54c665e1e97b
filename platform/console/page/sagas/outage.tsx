import type { SagaOutline } from '@tradewind/core/parts/outline-types.ts';
import type { SagaList } from '@tradewind/core/sagas/inspection/schemas.ts';
import { describeOutage, findOutlastedOutage } from '@tradewind/core/sagas/outages.ts';
import { formatDuration } from '../format.ts';

/** Says how long an outage a saga outlasts, once its service has told its settings. */
export function Outage({ saga, told }: { saga: SagaOutline; told: Pick<SagaList, 'stepTimeoutMs'> | undefined }) {
  const { stepTimeoutMs } = told ?? {};
  if (stepTimeoutMs === undefined) return null;
  const [figure, ...rest] = describeOutage(findOutlastedOutage(saga, stepTimeoutMs), formatDuration);
  return (
    <p class="quiet">
      This saga {figure} {rest.join(' ')}
    </p>
  );
}
