-- Stores events that were recovered from the log, with what their commits implied. Returns null, or the name of a stream or
-- level that is not as the caller expects; nothing is written then.
create function take_back(
  recovered json, amounts json, messages json, replies json, timings json, outgoing json, sent bigint[], now_ms bigint
) returns text language plpgsql as $$
declare
  moved text;
  moves_position boolean;
begin
  -- The relay and all appends wait meanwhile. The locks have the order of follow_leader.
  perform from relay_leases where lane = 'log' for no key update;
  perform pg_advisory_xact_lock(1702260323, 0);

  select r.stream into moved
  from (
    select stream, version, row_number() over (partition by stream order by k) as place
    from rows from (json_to_recordset(recovered) as (stream text, version int)) with ordinality as e(stream, version, k)
  ) r
  where r.version is distinct from
    r.place + coalesce((select version from events e where e.stream = r.stream order by version desc limit 1), 0)
  limit 1;
  if found then return moved; end if;

  select a.name into moved from json_to_recordset(amounts) as a(name text, expected int)
  where a.expected <> coalesce((select revision from levels l where l.name = a.name), 0) limit 1;
  if found then return moved; end if;

  -- The log has these events, so the relay's position moves past them. The events that waited before get rows.
  moves_position := json_array_length(recovered) > 0 and exists (select from relay_position where position is not null);
  if moves_position then
    insert into outbox_log (id, at)
    select w.id, coalesce((select at from events where position = w.id), now())
    from waiting_events((select position from relay_position where single), null) w(id)
    on conflict do nothing;
    delete from published_ahead;
  end if;

  insert into events (stream, version, envelope)
  select e.stream, e.version, e.envelope
  from rows from (json_to_recordset(recovered) as (stream text, version int, envelope json))
    with ordinality as e(stream, version, envelope, k)
  order by e.k;

  if moves_position then
    update relay_position set position = (select max(e.position) from events e), ahead = '{}', awaited = null, writers = '{}'
    where single;
  end if;

  insert into levels (name, revision, free, held, spent, data)
  select * from json_to_recordset(amounts) as a(name text, revision int, free bigint, held bigint, spent bigint, data json)
  on conflict (name) do update
  set revision = excluded.revision, free = excluded.free, held = excluded.held, spent = excluded.spent, data = excluded.data;

  insert into inbox (consumer, message_id, at)
  select m.consumer, m."messageId", now_ms from json_to_recordset(messages) as m(consumer text, "messageId" text)
  on conflict do nothing;

  insert into answers (scope, key, fingerprint, status, headers, body, at)
  select * from json_to_recordset(replies) as r(scope text, key text, fingerprint text, status int, headers json, body json, at bigint)
  on conflict do nothing;

  insert into timers (id, due_at, data)
  select * from json_to_recordset(timings) as t(id text, "dueAt" bigint, data json)
  on conflict (id) do update set due_at = excluded.due_at, data = excluded.data;

  delete from outbox_tasks where id = any(sent);
  insert into outbox_tasks (exchange, routing_key, envelope)
  select o.exchange, o."routingKey", o.envelope
  from rows from (json_to_recordset(outgoing) as (exchange text, "routingKey" text, envelope json))
    with ordinality as o(exchange, "routingKey", envelope, k)
  order by o.k;
  return null;
end $$;
