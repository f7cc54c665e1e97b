import { readableId } from '@tradewind/messages/readable-id.ts';
import { Action, call, Failure, formatExactTime, href, Panel, Trace, usePolled } from 'tradewind/console';
import { formatMoney } from './money.ts';
import { OrderState, type Order } from './order.tsx';
import { Refunds } from './refunds.tsx';

interface AuditEntry {
  time: string;
  event: string;
  summary: string;
  actor: string;
  stream: string;
  version: number;
}

/** Shows an order's audit trail. If the page itself made `version`, it waits for at least that version. */
export function Audit({ orderId, version }: { orderId: string; version: string | null }) {
  const path = `/orders/${encodeURIComponent(orderId)}`;
  const { value, error } = usePolled(async () => {
    const order = await call<Order>('GET', version ? `${path}?minVersion=${encodeURIComponent(version)}` : path);
    return { order, trail: (await call<{ items: AuditEntry[] }>('GET', `${path}/events`)).items };
  }, 700);
  const { order, trail = [] } = value ?? {};
  return (
    <>
      <Panel
        title={`Order ${readableId(orderId)}`}
        aside={<span aria-live="polite">{order && <OrderState order={order} />}</span>}
      >
        <Failure error={error} />
        {order && (
          <p>
            {formatMoney(order.total)} · {order.lines.length} {order.lines.length === 1 ? 'line' : 'lines'} · customer{' '}
            {readableId(order.customerId)}
          </p>
        )}
        <ol class="entries">
          {trail.map((entry) => (
            <li key={`${entry.stream}@${entry.version}`} class="entry">
              <time dateTime={entry.time}>{formatExactTime(entry.time)}</time>
              <span>
                <strong>{entry.event}</strong> {entry.summary} <span class="quiet">({entry.actor})</span>
              </span>
            </li>
          ))}
        </ol>
        <div class="actions">
          <Action run={() => call('POST', `${path}/cancel`, { body: {} })} disabled={order?.status !== 'placed'}>
            Cancel the order
          </Action>
          <a href={href(['sagas', 'saga', orderId])}>Its saga</a>
        </div>
      </Panel>
      {order?.status === 'confirmed' && <Refunds orderId={orderId} total={order.total} />}
      <Trace id={orderId} />
    </>
  );
}
