-- An event waits for the log if it has a row in outbox_log, or if it lies beyond the relay's position and is not noted as
-- published. See docs/adr/0025-the-relay-follows-a-position.md.

-- Every append reads this row, so it is kept apart from the position, which changes all the time.
create table relay_mode (
  single boolean primary key default true check (single),
  allows_position boolean not null default true, -- an operator may turn this off
  follows_position boolean not null default false, -- only follow_leader changes this
  parts text -- what outbox_log.parts would be for an event that has no row
);
insert into relay_mode default values;

-- Only a transaction that has locked the lease row of the log changes this table and the next.
create table relay_position (
  single boolean primary key default true check (single),
  position bigint, -- null while every event gets a row
  ahead bigint[] not null default '{}', -- published events beyond the position
  awaited bigint, -- the position may move here once these transactions have ended:
  writers text[] not null default '{}'
);
insert into relay_position default values;

-- Takes over from relay_position.ahead while an open transaction holds the position back for long.
create table published_ahead (id bigint primary key);

-- The positions of the events that wait, in order; all of them if `up_to` is null. The relay's scan in outbox.ts has the
-- same conditions.
create function waiting_events(after bigint, up_to int) returns setof bigint language plpgsql stable
set enable_seqscan = off set jit = off as $$
declare
  relay relay_position;
begin
  select * into relay from relay_position where single;
  return query
    (select id from outbox_log where id > after order by id limit up_to)
    union
    (select e.position from events e
      where relay.position is not null and e.position > greatest(after, relay.position)
        and e.position not in (select unnest(relay.ahead))
        and not exists (select from published_ahead a where a.id = e.position offset 0)
      order by e.position limit up_to)
    order by 1 limit up_to;
end $$;

-- Notes that events are published, and moves the position up to the high-water mark. The caller has locked the lease row.
--
-- A transaction locks `events` for writing before it draws a position, and keeps the lock until its rows are visible. So
-- whoever may still commit an event below a published one is among the writers that pg_locks shows now. Once those have
-- ended, the position may move there. An event that it passes unpublished gets a row.
create function advance_position(ids bigint[]) returns void language plpgsql as $$
declare
  relay relay_position;
  published bigint[];
  highest bigint;
  has_gaps boolean;
  open_writers text[] := '{}';
  mark bigint;
begin
  select * into relay from relay_position where single;
  -- An id without an event does not count: after a failover that lost commits, it will be drawn again.
  published := array(
    select position from events where position = any(ids) and position > relay.position
    union select unnest(relay.ahead) order by 1);
  if published = '{}' then return; end if;
  highest := published[cardinality(published)];
  has_gaps := cardinality(published) < highest - relay.position;

  if has_gaps then
    open_writers := array(
      select virtualtransaction from pg_locks
      where relation = 'events'::regclass and mode = 'RowExclusiveLock' and granted
        and database = (select oid from pg_database where datname = current_database()));
  end if;
  mark := relay.position;
  if not open_writers && relay.writers then
    mark := greatest(mark, case when open_writers = '{}' then highest else relay.awaited end);
    relay.awaited := highest;
    relay.writers := open_writers;
  end if;

  if has_gaps and mark > relay.position then
    -- A statement of its own: its snapshot must be younger than the reading of the locks.
    with passed as (delete from published_ahead where id > relay.position and id <= mark returning id)
    insert into outbox_log (id, at)
    select e.position, coalesce(e.at, now()) from events e
    where e.position > relay.position and e.position <= mark
      and e.position not in (select unnest(published))
      and not exists (select from published_ahead a where a.id = e.position offset 0)
    on conflict do nothing;
  end if;

  published := published[width_bucket(mark, published) + 1:];
  if cardinality(published) > 1000 then
    insert into published_ahead select unnest(published) on conflict do nothing;
    published := array[highest];
  end if;
  update relay_position set position = mark, ahead = published, awaited = relay.awaited, writers = relay.writers where single;
end $$;

-- Takes the locks of an append, and returns whether its events need rows. It must be called before they draw positions.
create function begin_append(locks int[]) returns boolean language plpgsql as $$
begin
  perform pg_advisory_xact_lock_shared(1702260323, 0); -- see read_all and follow_leader
  perform pg_advisory_xact_lock(1702260324, lock) from unnest(locks) lock;
  -- A statement of its own: its snapshot must be younger than the locks.
  return not exists (select from relay_mode where single and follows_position);
end $$;

-- The mode follows whoever takes or renews the lease of the log. Relays of 0.1.0 and 0.2.0 know only rows, so the commit
-- that gives them the lease gives a row to every event that waits.
create function follow_leader() returns trigger language plpgsql set lock_timeout = '1s' as $$
declare
  mode relay_mode;
  wanted boolean;
begin
  select * into mode from relay_mode where single;
  wanted := mode.allows_position and current_setting('tradewind.knows_position', true) is not distinct from 'on';
  if wanted = mode.follows_position then return null; end if;
  if wanted then
    -- Appends in flight write rows. Those that see the new mode draw higher positions.
    update relay_position set position = (select coalesce(max(position), 0) from events) where single;
  else
    -- Appends in flight write no rows, so they must end first.
    perform pg_advisory_xact_lock(1702260323, 0);
    insert into outbox_log (id, at)
    select w.id, coalesce((select at from events where position = w.id), now()) from waiting_events(0, null) w(id)
    on conflict do nothing;
    delete from published_ahead;
    update relay_position set position = null, ahead = '{}', awaited = null, writers = '{}' where single;
  end if;
  update relay_mode set follows_position = wanted where single;
  return null;
end $$;
create trigger follow_leader after insert or update on relay_leases for each row when (new.lane = 'log')
execute function follow_leader();

-- A relay of 0.1.0 or 0.2.0 that has lost the lease unawares must not scan: it would see only the events that have rows, and
-- publish them before earlier ones of their streams. Its scan is part of a statement that deletes, and is known by its text.
-- The function is stable, so that it reads the mode in the snapshot of that scan.
create function refuse_scan_of_rows() returns trigger language plpgsql stable as $$
begin
  if exists (select from relay_mode where single and follows_position) then
    raise exception 'a relay of a later release leads the outbox' using errcode = 'serialization_failure';
  end if;
  return null;
end $$;
create trigger refuse_scan_of_rows before delete on outbox_log for each statement
when (current_query() like '%with leader as materialized%') execute function refuse_scan_of_rows();

-- Events get rows only if the mode asks for them. The rest is as in 002_levels.sql.
create or replace function append_group(
  locks int[], acts int, streams text[], expected int[], counts int[], owners int[],
  envelopes json, event_writes int[], event_places int[],
  messages json, replies json, timings json, outgoing json, now_ms bigint, changes json,
  out failures text[], out heads int[]
) language plpgsql as $$
declare
  moved int[];    -- acts of which a stream or a level has another version
  handled int[];  -- acts of which the message was handled before
  used int[];     -- acts of which the idempotency key has an answer
  short int[];    -- acts that take more than there is
  stale int[];
  needs_rows boolean := begin_append(locks);
begin
  -- A statement of its own: its snapshot must be younger than the locks.
  select array_agg(coalesce((select version from events e where e.stream = s.name order by version desc limit 1), 0))
  into heads from unnest(streams) s(name);

  for k in 1..cardinality(streams) loop
    if heads[k] <> expected[k] then moved := moved || owners[k]; end if;
  end loop;

  if messages is not null then
    with wanted as materialized (
      select * from json_to_recordset(messages) as m(owner int, consumer text, id text)
    ), taken as (
      insert into inbox (consumer, message_id, at)
      select consumer, id, now_ms from wanted order by consumer collate "C", id collate "C"
      on conflict do nothing
      returning consumer, message_id
    )
    select array_agg(owner) into handled
    from wanted w where not exists (select from taken t where t.consumer = w.consumer and t.message_id = w.id);
  end if;

  if replies is not null then
    with wanted as materialized (
      select * from json_to_recordset(replies)
        as r(owner int, scope text, key text, fingerprint text, status int, headers json, body json, at bigint)
    ), kept as (
      insert into answers (scope, key, fingerprint, status, headers, body, at)
      select scope, key, fingerprint, status, headers, body, at from wanted order by scope collate "C", key collate "C"
      on conflict do nothing
      returning scope, key
    )
    select array_agg(owner) into used
    from wanted w where not exists (select from kept k where k.scope = w.scope and k.key = w.key);
  end if;

  if changes is not null then
    select c.moved, c.short into stale, short
    from change_levels(changes, coalesce(moved, '{}') || coalesce(handled, '{}') || coalesce(used, '{}')) c;
    moved := moved || stale;
  end if;

  if moved is not null or handled is not null or used is not null or short is not null then
    perform withdraw(messages, replies, moved || short, handled, used);
    select array_agg(case
        when act = any(handled) then 'already-handled'
        when act = any(used) then 'key-used'
        when act = any(moved) then 'stream-conflict'
        when act = any(short) then 'level-short'
      end order by act)
    into failures from generate_series(1, acts) act;
  end if;

  if envelopes is not null then
    with stored as (
      insert into events (stream, version, envelope)
      select streams[event_writes[e.k]], heads[event_writes[e.k]] + event_places[e.k], e.envelope
      from json_array_elements(envelopes) with ordinality as e(envelope, k)
      where failures is null or failures[owners[event_writes[e.k]]] is null
      order by e.k
      returning position
    )
    insert into outbox_log (id) select position from stored where needs_rows;
  end if;

  if outgoing is not null then
    insert into outbox_tasks (exchange, routing_key, envelope)
    select o.exchange, o."routingKey", o.envelope
    from rows from (json_to_recordset(outgoing) as (owner int, exchange text, "routingKey" text, envelope json))
      with ordinality as o(owner, exchange, "routingKey", envelope, k)
    where failures is null or failures[o.owner] is null
    order by o.k;
  end if;

  if timings is not null then
    perform set_timers(timings, failures);
  end if;
end $$;
