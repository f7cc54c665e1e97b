import { readableId } from '@tradewind/messages/readable-id.ts';
import { call, Failure, formatTime, href, Panel, Table, Tabs, usePolled, type PageProps } from 'tradewind/console';
import { Audit } from './audit.tsx';
import { formatMoney } from './money.ts';
import { OrderState, type Order } from './order.tsx';
import { OrderCounts, Throughput } from './progress.tsx';

/** All orders, or one. */
export function OrdersPage({ rest: [orderId], query }: PageProps) {
  if (orderId !== undefined) return <Audit key={orderId} orderId={orderId} version={query.get('version')} />;
  return (
    <>
      <OrderCounts />
      <Throughput />
      <NewestOrders status={query.get('status') ?? ''} />
    </>
  );
}

function NewestOrders({ status }: { status: string }) {
  const path = `/orders?limit=12${status === '' ? '' : `&status=${encodeURIComponent(status)}`}`;
  const { value, error } = usePolled(() => call<{ items: Order[] }>('GET', path), 2_000, path);
  const tabs = ['', 'placed', 'confirmed', 'cancelled'].map((each) => ({
    title: each || 'all',
    href: href(['orders'], { status: each }),
    current: each === status,
  }));
  return (
    <Panel title="Newest orders">
      <Tabs label="States" tabs={tabs} />
      <Failure error={error} />
      <Table
        label="Newest orders"
        columns={['order', 'state', 'placed', { number: 'total' }]}
        rows={value?.items.map((order) => ({
          key: order.orderId,
          cells: [
            <a class="id long" href={href(['orders', order.orderId])}>
              {readableId(order.orderId)}
            </a>,
            <OrderState order={order} />,
            <time dateTime={order.placedAt}>{formatTime(order.placedAt)}</time>,
            formatMoney(order.total),
          ],
        }))}
        empty={
          <>
            There is none. <a href={href(['place-order'])}>Place an order</a>
          </>
        }
      />
    </Panel>
  );
}
