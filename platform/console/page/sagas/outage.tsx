import type { SagaOutline } from '@tradewind/declaration/outline-types.ts';
import { describeOutage, findOutlastedOutage } from '@tradewind/sagas/outages.ts';
import { formatDuration } from '../format.ts';

/** Says how long an outage a saga outlasts, once its service has told its `STEP_TIMEOUT_MS`. */
export function Outage({ saga, stepTimeoutMs }: { saga: SagaOutline; stepTimeoutMs: number | undefined }) {
  if (stepTimeoutMs === undefined || !saga.limits) return null;
  const [figure, ...rest] = describeOutage(findOutlastedOutage(saga, stepTimeoutMs), formatDuration);
  return (
    <p>
      <strong>This saga {figure}</strong> <span class="quiet">{rest.join(' ')}</span>
    </p>
  );
}
