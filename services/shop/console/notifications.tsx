import { readableId } from '@tradewind/messages/readable-id.ts';
import { call, Failure, formatTime, href, Panel, Table, usePolled } from 'tradewind/console';

interface Notification {
  orderId: string;
  customerId: string;
  kind: string;
  subject: string;
  text: string;
  at: string;
}

/** What customers were told, newest first. */
export function NotificationsPage() {
  const { value, error } = usePolled(() => call<{ items: Notification[] }>('GET', '/notifications?limit=12'), 2_000);
  return (
    <Panel title="What customers were told">
      <Failure error={error} />
      <Table
        label="Notifications"
        columns={['notification', 'customer', 'sent']}
        rows={value?.items.map(({ orderId, customerId, kind, subject, text, at }) => ({
          key: `${orderId} ${kind}`,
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
        empty="No order is settled yet."
      />
    </Panel>
  );
}
