-- `perform` starts the executor, which costs a lone append more than its locks do. An assignment evaluates the same call
-- without it, so the functions here assign to `done` where they need no result.

-- Takes the locks of an append, and returns how its events get into the log: by an outbox row ('rows'), by offsets that are
-- reserved ('overlapping') or simply counted ('alone'), or by the relay's position (null).
-- A null among the locks lets the append overlap others.
create function lock_appends(locks int[]) returns text language plpgsql as $$
declare
  route text := case when not holds_log() then null when array_position(locks, null) is null then 'alone' else 'overlapping' end;
  lock int;
  done boolean;
begin
  if nullif(current_setting('tradewind.events_table', true), '') <> 'events'::regclass::oid::text then
    raise exception 'the table of events was replaced' using errcode = 'TW001';
  end if;
  done := pg_advisory_xact_lock_shared(1702260323, 0) is null; -- see read_all
  if route is not null then
    if set_config('tradewind.overlaps', (route = 'overlapping')::text, true)::boolean then
      done := pg_advisory_xact_lock_shared(1702260325, 'events'::regclass::oid::int) is null; -- see lock_log
    else
      perform close_gaps();
    end if;
  end if;
  foreach lock in array coalesce(locks, '{}') loop
    done := pg_advisory_xact_lock(1702260324, lock) is null;
  end loop;
  if route is not null then return route; end if;
  -- A statement of its own: its snapshot must be younger than the locks.
  perform from relay_mode where single and follows_position;
  return case when not found then 'rows' end;
end $$;

-- Takes the locks for events that write_appends does not write. The result says whether those need rows in the outbox.
create or replace function begin_append(locks int[]) returns boolean language plpgsql as $$
begin
  return lock_appends(locks) is not distinct from 'rows';
end $$;

-- As in 017_plain-appends.sql. `route` is the result of lock_appends.
create or replace function check_appends(
  locks int[], appends int, streams text[], expected int[], owners int[], messages json, replies json, changes json,
  out failures text[], out heads int[], out route text
) language plpgsql as $$
declare
  moved int[];
  handled int[];
  used int[];
  short int[];
  has_amounts boolean;
begin
  route := lock_appends(locks);

  -- Each statement from here on has a snapshot that is younger than the locks.
  heads := array(
    select coalesce((select version from events e where e.stream = s.name order by version desc limit 1), 0) from unnest(streams) s(name));
  if changes is not null then
    select array_agg(c.owner) filter (where c.expected <> coalesce(l.revision, 0) or c.below <= coalesce(l.free, 0)),
      bool_or(num_nonnulls(c.free, c.held, c.spent) > 0)
    into moved, has_amounts
    from json_to_recordset(changes) as c(owner int, name text, expected int, below int, free int, held int, spent int)
    left join lateral (select revision, free from levels where name = c.name limit 1) l on true;
  end if;
  for k in 1..cardinality(streams) loop
    if heads[k] <> expected[k] then moved := moved || owners[k]; end if;
  end loop;
  if messages is not null then
    select array_agg(m.owner) into handled from json_to_recordset(messages) as m(owner int, consumer text, id text)
    where (select true from inbox i where i.consumer = m.consumer and i.message_id = m.id);
  end if;
  if replies is not null then
    select array_agg(r.owner) into used from json_to_recordset(replies) as r(owner int, scope text, key text)
    where (select true from answers a where a.scope = r.scope and a.key = r.key)
      or case when exists (select from answers where scope = '') then
        (select true from answers a where a.scope = '' and a.key = recovered_key(r.scope, r.key) collate "C") end;
  end if;
  if has_amounts then short := find_short_appends(changes, moved || handled || used); end if;

  if num_nonnulls(moved, handled, used, short) > 0 then
    failures := array(
      select case
        when k = any(handled) then 'already-handled'
        when k = any(used) then 'key-used'
        when k = any(moved) then 'stream-conflict'
        when k = any(short) then 'level-short'
      end from generate_series(1, appends) k);
  end if;
end $$;

-- As in 017_plain-appends.sql. The events come from one function, since each of several would fill a table of its own.
create or replace function write_appends(
  failures text[], heads int[], route text, streams text[], owners int[], messages json, replies json, changes json,
  envelopes text, event_writes int[], event_places int[], key_hashes int[], timings json, outgoing json, now_ms bigint
) returns json language plpgsql as $$
declare
  partitions int[];
  offsets bigint[];
  gaps bigint[];
  placed record;
  done boolean;
  stored_at timestamptz := now();
begin
  if array_position(failures, null) is null and failures is not null then return null; end if;

  if messages is not null then
    insert into inbox (consumer, message_id, at)
    select m.consumer, m.id, now_ms from json_to_recordset(messages) as m(owner int, consumer text, id text)
    where failures[m.owner] is null;
  end if;
  if replies is not null then
    insert into answers (scope, key, fingerprint, status, headers, body, at)
    select r.scope, r.key, r.fingerprint, r.status, r.headers, r.body, r.at
    from json_to_recordset(replies) as r(owner int, scope text, key text, fingerprint text, status int, headers json, body json, at bigint)
    where failures[r.owner] is null;
  end if;
  if changes is not null then
    insert into levels as old (name, revision, free, held, spent, data)
    select s.name, coalesce(l.revision, 0) % 2000000000 + s.rise,
      coalesce(l.free, 0) + s.free, coalesce(l.held, 0) + s.held, coalesce(l.spent, 0) + s.spent, s.data
    from (
      select c.name, count(*) as rise, coalesce(sum(c.free), 0) as free, coalesce(sum(c.held), 0) as held,
        coalesce(sum(c.spent), 0) as spent, (array_agg(c.data) filter (where c.data is not null))[1] as data
      from json_to_recordset(changes) as c(owner int, name text collate "C", free int, held int, spent int, data json)
      where failures[c.owner] is null and num_nonnulls(c.free, c.held, c.spent, c.data) > 0 group by c.name) s
    left join lateral (select revision, free, held, spent from levels where name = s.name for no key update) l on true
    on conflict (name) do update set revision = excluded.revision, free = excluded.free, held = excluded.held,
      spent = excluded.spent, data = coalesce(excluded.data, old.data);
  end if;
  if timings is not null then done := write_timers(timings, failures) is null; end if;

  -- The events come late, since readers of their partitions wait for the commit from here on.
  if envelopes is not null then
    if route in ('overlapping', 'alone') then
      for k in 1..cardinality(key_hashes) loop
        exit when failures is null;
        if failures[owners[event_writes[k]]] is not null then key_hashes[k] := null; end if;
      end loop;
      placed := place_events(key_hashes, route = 'overlapping');
      partitions := placed.partitions;
      offsets := placed.offsets;
      gaps := placed.gaps;
      stored_at := clock_timestamp();
    end if;
    insert into events (stream, version, envelope, at, log_partition, log_offset, log_gap)
    select streams[event_writes[e]], heads[event_writes[e]] + event_places[e], line::json, stored_at, partitions[e], offsets[e], gaps[e]
    from string_to_table(envelopes, E'\n') with ordinality as lines(line, e)
    where failures[owners[event_writes[e]]] is null;
    if route = 'rows' then
      insert into outbox_log (id)
      select unnest(array(select position from events e where e.stream = w.name and e.version > w.head))
      from unnest(streams, heads) as w(name, head) on conflict do nothing;
    end if;
  end if;
  if outgoing is not null then
    insert into outbox_tasks (exchange, routing_key, envelope)
    select o.exchange, o."routingKey", o.envelope
    from json_to_recordset(outgoing) as o(owner int, exchange text, "routingKey" text, envelope json) where failures[o.owner] is null;
  end if;

  if offsets is null then return null; end if;
  return json_build_object('at', floor(extract(epoch from stored_at) * 1000), 'partitions', partitions, 'offsets', offsets, 'gaps', gaps);
end $$;
