import { notifications } from '@tradewind/contracts/notifications.ts';
import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import { streamOf } from '@tradewind/notifications/domain/notification.ts';
import { snapshot } from '@tradewind/upkeep/ledger/postgres/snapshot.ts';
import type { NotificationRow, NotificationsSource, Selection } from '../sources/readers.ts';

/** Selects each notification once: from its events, or from the row of an earlier release that may have no event yet. */
const select = (events: string, rows: string) => `
  select "orderId", kind, min(at)::float8 as at from (
    select data->>'orderId' as "orderId", (data->>'kind') || coalesce(substring(data->>'refundId' from '~.*'), '') as kind,
      floor(extract(epoch from (data->>'at')::timestamptz) * 1000) as at
    from events, json_extract_path(envelope, 'data') as data
    where starts_with(envelope->>'type', '${notifications.CustomerNotified.definition.type}.') and ${events}
    union all select order_id, kind, at from notifications where ${rows}
  ) as told group by 1, 2`;

/** This condition reads back from the newest event only as far as the time. */
const EVENTS_SINCE = `position > coalesce((
  select position from events where ${selectAttribute('time')}::timestamptz < to_timestamp($1::float8 / 1000)
  order by position desc limit 1), 0)`;

/** Opens the store of notifications as a source for the ledger, which must read it after their queues. */
export function postgresNotifications(url: string): NotificationsSource {
  return {
    rows: (selection) =>
      snapshot(url, (from) => from.rows<NotificationRow & Record<string, unknown>>(...toQuery(selection))),
  };
}

function toQuery(selection: Selection | undefined): [query: string, values: unknown[]] {
  if (!selection) return [`${select('true', 'true')} order by 1, 2`, []];
  if ('since' in selection) return [select(EVENTS_SINCE, 'at >= $1::float8::bigint'), [selection.since]];
  const streams = selection.orderIds.flatMap((orderId) => [
    streamOf({ orderId, kind: 'order-confirmed' }),
    streamOf({ orderId, kind: 'order-refunded' }),
  ]);
  return [select('stream = any($1)', 'order_id = any($2)'), [streams, selection.orderIds]];
}
