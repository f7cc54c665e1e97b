import { readableId } from '@tradewind/messages/readable-id.ts';
import {
  Failure,
  Filter,
  formatTime,
  href,
  Lookup,
  Pager,
  Panel,
  Table,
  Tabs,
  type PageProps,
} from 'tradewind/console';
import { Audit } from './audit.tsx';
import { toId } from './to-id.ts';
import { formatMoney } from './money.ts';
import { OrderState, type Order } from './order.tsx';
import { usePage } from './paging.ts';
import { OrderCounts, Throughput } from './progress.tsx';

/** The page that shows all orders, or one. */
export function OrdersPage({ rest: [orderId], query }: PageProps) {
  if (orderId !== undefined) return <Audit key={orderId} orderId={orderId} version={query.get('version')} />;
  return (
    <>
      <OrderCounts />
      <Throughput />
      <NewestOrders query={query} />
    </>
  );
}

function NewestOrders({ query }: { query: URLSearchParams }) {
  const { status = '', customer, cursor } = Object.fromEntries(query);
  const { value, error } = usePage<Order>('/orders', { status, customerId: customer && toId(customer), cursor });
  const at = (values: Record<string, string | undefined>) => href(['orders'], { status, customer, ...values });
  const aside = (
    <>
      <Filter values={{ customer }} at={at} />
      <Lookup label="order id" at={(id) => href(['orders', toId(id)])} />
    </>
  );
  const tabs = ['', 'placed', 'confirmed', 'cancelled'].map((each) => ({
    title: each || 'all',
    href: at({ status: each }),
    current: each === status,
  }));
  return (
    <Panel title="Newest orders" aside={aside}>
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
      <Pager cursor={cursor} next={value?.nextCursor} at={(page) => at({ cursor: page })} />
    </Panel>
  );
}
