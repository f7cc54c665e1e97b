import { readableId } from '@tradewind/messages/readable-id.ts';
import { Failure, Filter, formatTime, href, Pager, Panel, Table, type PageProps } from 'tradewind/console';
import { usePage } from './paging.ts';
import { toId } from './to-id.ts';

interface Notification {
  orderId: string;
  customerId: string;
  kind: string;
  subject: string;
  text: string;
  at: string;
}

/** The page that lists customers' notifications, newest first. */
export function NotificationsPage({ query }: PageProps) {
  const { customer, cursor } = Object.fromEntries(query);
  const { value, error } = usePage<Notification>('/notifications', { customerId: customer && toId(customer), cursor });
  const at = (values: Record<string, string | undefined>) => href(['notifications'], { customer, ...values });
  return (
    <Panel title="What customers were told" aside={<Filter values={{ customer }} at={at} />}>
      <Failure error={error} />
      <Table
        label="Notifications"
        columns={['notification', 'customer', 'sent']}
        rows={value?.items.map(({ orderId, customerId, kind, subject, text, at }) => ({
          key: `${orderId} ${kind} ${at}`,
          cells: [
            <span class="prose">
              <a href={href(['orders', orderId])}>{subject}</a>
              <br />
              {text}
            </span>,
            <span class="id">{readableId(customerId)}</span>,
            <time dateTime={at}>{formatTime(at)}</time>,
          ],
        }))}
        empty={customer ? 'This customer was told nothing yet.' : 'No order is settled yet.'}
      />
      <Pager cursor={cursor} next={value?.nextCursor} at={(page) => at({ cursor: page })} />
    </Panel>
  );
}
