import { streamKinds } from '../domain/audit-entry.ts';

// Releases up to 0.8.0 kept the read model in the schema `live`. The views begin with its rows, since the log may lack old orders.

/** The service that has each of `streamKinds`. */
const SERVICES_OF_KINDS = ['orders', 'orders', 'customers', 'inventory', 'payments', 'orders'];

const common = {
  table: 'live.orders',
  group: 'order-history',
  positions: 'select topic, partition, next from live.positions',
  streams: `
    select 'orders' as service, kind || '-' || order_id as stream, last as version
    from live.orders, lateral (values ('order', version), ('saga', saga_version)) as streams(kind, last)
    where last is not null`,
};

export const releasedOrders = {
  ...common,
  rows: `
    select order_id as key, json_strip_nulls(json_build_object(
      'orderId', order_id, 'customerId', customer_id, 'status', status, 'saga', saga, 'lines', lines,
      'total', case when amount is not null then json_build_object('amount', amount, 'currency', currency) end,
      'reason', reason, 'detail', detail, 'version', version, 'sagaVersion', saga_version,
      'placedAt', ${toInstant('placed_at')}, 'settledAt', ${toInstant('settled_at')}, 'updatedAt', ${toInstant('updated_at')}
    )) as row
    from live.orders`,
};

/** An entry without `stated` has a guess as its actor. A customer who was only guessed is `unknown`. */
export const releasedAuditTrail = {
  ...common,
  // The view knows a duplicate only by its stream, so each stream that has an entry is listed.
  streams: `
    select service, stream, max(version) as version from (
      ${common.streams}
      union all
      select ('{${SERVICES_OF_KINDS.join()}}'::text[])[audit.kind + 1],
        named.kind || '-' || case named.kind when 'customer' then customer_id else order_id end, entry.version
      from live.audit left join live.orders using (order_id),
        lateral (select ('{${streamKinds.join()}}'::text[])[audit.kind + 1]) as named(kind),
        json_to_recordset(entries) as entry(version int)
    ) as known where stream is not null group by service, stream`,
  rows: `
    select concat_ws('/', order_id, named.kind, entry.version) as key, json_build_object(
      'orderId', order_id, 'kind', named.kind, 'version', entry.version, 'time', ${toInstant('at')},
      'type', type, 'id', id, 'causation', causation, 'summary', summary,
      'actor', case when stated is null and actor like 'customer:%' then 'unknown' else actor end
    ) as row
    from live.audit,
      lateral (select ('{${streamKinds.join()}}'::text[])[audit.kind + 1]) as named(kind),
      json_to_recordset(entries)
        as entry(version int, at bigint, type text, id text, causation text, actor text, stated boolean, summary text)`,
};

/** Returns the SQL that writes epoch milliseconds as an event's time is written. */
function toInstant(column: string): string {
  return `to_char(timestamp 'epoch' + ${column} * interval '1 millisecond', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;
}
