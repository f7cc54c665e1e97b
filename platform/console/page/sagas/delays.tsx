import { describeAwaited, isAlarming, isDelayed } from '@tradewind/core/sagas/inspection/describe-delays.ts';
import type { SagaList } from '@tradewind/core/sagas/inspection/schemas.ts';
import { href } from '../address.ts';
import { formatCount, formatDuration, formatTime } from '../format.ts';
import { Panel } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';

/** Shows at which steps the sagas of one kind wait, and at which they have timed out. */
export function Delays({ list }: { list: SagaList | undefined }) {
  const { name = '', complete, waiting = [], timedOut = [] } = list ?? {};
  const now = Date.now();
  const link = (text: string, isBad: boolean, query: Record<string, string>) => (
    <a class={isBad ? 'badge bad' : undefined} href={href(['sagas', name], query)}>
      {text}
    </a>
  );
  return (
    <div class="columns">
      <Panel title="Waiting">
        <Table
          label="Waiting sagas"
          columns={['step', 'waits for', { number: 'sagas' }, 'the longest for']}
          rows={
            list &&
            waiting.map((each) => ({
              key: `${each.step} ${each.for}`,
              cells: [
                each.step,
                describeAwaited(each),
                link(formatCount(each.sagas) + (complete ? '' : '+'), isDelayed(each, now), {
                  state: 'open',
                  step: each.step,
                }),
                formatDuration(Math.max(0, now - Date.parse(each.since))),
              ],
            }))
          }
          empty={`No saga of ${name} waits.`}
        />
      </Panel>
      <Panel title="Timed out">
        <Table
          label="Sagas that timed out"
          columns={['step', { number: 'sagas' }, 'the last at']}
          rows={
            list &&
            timedOut.map((each) => ({
              key: each.step,
              cells: [
                each.step,
                link(formatCount(each.sagas), isAlarming(each, now), {
                  state: 'cancelled',
                  step: each.step,
                  reason: 'step-timed-out',
                }),
                <time dateTime={each.lastAt}>{formatTime(each.lastAt)}</time>,
              ],
            }))
          }
          empty={`No saga of ${name} has timed out.`}
        />
      </Panel>
    </div>
  );
}
