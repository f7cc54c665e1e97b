-- A group of appends is locked, checked once, and then written without a further look: by check_appends and write_appends.
-- No two appends of a group share a stream, an inbox row, a response, a timer, or a level whose revision they check.
--
-- Write k appends to `streams[k]` for the append `owners[k]`. The objects in the JSON parameters name their append as `owner`.
-- Appends and writes are counted from 1. Each lookup is a subquery, so that no plan depends on statistics.

-- The key under which a response is stored once it is recovered from the log. It is that of key-digest.ts.
create function recovered_key(scope text, key text) returns text language sql stable as $$
  select translate(left(encode(sha256(convert_to(s.secret || E'\n' || scope || E'\n' || key, 'UTF8')), 'base64'), 12), '+/', '-_')
  from key_digest_secret s
$$;

-- Lists the appends that meet a level of which the group takes more than there is. Such an append may fit by itself.
create function find_short_appends(changes json, failed int[]) returns int[] language plpgsql as $$
declare
  short int[];
  more int[];
begin
  -- An append that is left out may have been the one to create a level, so the others are checked again.
  loop
    with wanted as materialized (
      select * from json_to_recordset(changes) as c(owner int, name text, free int, held int, spent int, data json)
      where owner <> all(coalesce(failed || short, '{}')) and num_nonnulls(free, held, spent, data) > 0)
    select array_agg(owner) into more from wanted where name = any(array(
      select taken.name
      from (
        select name, sum(least(free, 0)) as free, sum(least(held, 0)) as held, sum(least(spent, 0)) as spent, count(data) as creators
        from wanted group by name) taken
      left join lateral (select * from levels where name = taken.name limit 1) l on true
      where l.name is null and creators = 0
        or least(coalesce(l.free, 0) + taken.free, coalesce(l.held, 0) + taken.held, coalesce(l.spent, 0) + taken.spent) < 0));
    if more is null then return short; end if;
    short := short || more;
  end loop;
end $$;

-- Takes the locks of a group, and finds the appends that must fail. `failures` has the code of each append's failure, and is
-- null if none fails. `heads` has the version of each stream. `route` says how the events get into the log: by an outbox
-- row ('rows'), by offsets that are reserved ('overlapping') or simply counted ('alone'), or by the relay's position (null).
create function check_appends(
  locks int[], appends int, streams text[], expected int[], owners int[], messages json, replies json, changes json,
  out failures text[], out heads int[], out route text
) language plpgsql as $$
declare
  -- This is asked first: begin_append locks the log only if the store holds it by then.
  holds boolean := holds_log();
  needs_rows boolean := begin_append(locks);
  moved int[];
  handled int[];
  used int[];
  short int[];
  has_amounts boolean;
begin
  route := case when needs_rows then 'rows' when not holds then null when array_position(locks, null) is null then 'alone' else 'overlapping' end;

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

-- Reserves the next offsets of a partition that no open append has reserved: see docs/adr/0043-the-log-reads-the-stores.md.
-- `gap` is the first offset below the last of them that has no event, or may have none. `first` is where the store's part begins.
create function reserve_offsets(
  partition int, wanted int, first bigint, overlaps_others boolean, out offsets bigint[], out gap bigint
) language plpgsql as $$
declare
  after_last bigint;
  next bigint;
  locked_from bigint;
  taken bigint;
begin
  select e.log_offset + 1, e.log_gap into after_last, gap from events e
  where e.log_partition = partition and e.log_offset is not null order by e.log_offset desc limit 1;
  after_last := coalesce(after_last, first);
  if gap is not null then
    select o into gap from log_cuts c, generate_series(greatest(gap, (c.firsts ->> partition)::bigint), after_last - 2) o
    where (select true from events e where e.log_partition = partition and e.log_offset = o) is null limit 1;
  end if;

  offsets := '{}';
  next := after_last;
  while cardinality(offsets) < wanted loop
    locked_from := next;
    while cardinality(offsets) < wanted loop
      if not overlaps_others or try_lock_offset(partition, next) then offsets := offsets || next; end if;
      next := next + 1;
    end loop;
    -- Another append may have committed, and so freed its locks, since the last event was read.
    for taken in select e.log_offset from events e where e.log_partition = partition and e.log_offset between locked_from and next - 1 loop
      offsets := array_remove(offsets, taken);
    end loop;
  end loop;

  -- Noting a gap that is gone does no harm.
  for k in 1..wanted loop
    exit when gap is not null;
    gap := nullif(after_last + k - 1, offsets[k]);
  end loop;
end $$;

-- Places an event that write_appends has not written, such as a notice of retention or a recovered event. The trigger's
-- arguments are the number of partitions that keys are spread over, and the first offset of each.
create or replace function place_in_log() returns trigger language plpgsql as $$
declare
  overlaps_others boolean;
  reserved record;
begin
  if new.log_offset is not null then return new; end if;
  overlaps_others := current_setting('tradewind.overlaps', true) is not distinct from 'true';
  if not overlaps_others then perform lock_log(); end if;
  new.log_partition := partition_for_key(new.envelope ->> 'partitionkey', tg_argv[0]::int);
  reserved := reserve_offsets(new.log_partition, 1, (tg_argv[1]::bigint[])[new.log_partition + 1], overlaps_others);
  new.log_offset := reserved.offsets[1];
  new.log_gap := reserved.gap;
  new.at := clock_timestamp();
  return new;
end $$;

-- Gives events their places in the log, by the hashes of their keys. An event whose hash is null gets none.
create function place_events(
  hashes int[], overlaps_others boolean, out partitions int[], out offsets bigint[], out gaps bigint[]
) language plpgsql as $$
declare
  layout text[] := (
    select string_to_array(encode(tgargs, 'escape'), E'\\000') from pg_trigger where tgrelid = 'events'::regclass and tgname = 'place_in_log');
  spread int := layout[1];
  firsts bigint[] := layout[2];
  own int[];
  reserved record;
begin
  offsets := array_fill(null::bigint, array[cardinality(hashes)]);
  gaps := offsets;
  for k in 1..cardinality(hashes) loop
    partitions[k] := hashes[k] % spread;
  end loop;
  for k in 1..cardinality(hashes) loop
    continue when partitions[k] is null or offsets[k] is not null;
    own := array_positions(partitions, partitions[k]);
    reserved := reserve_offsets(partitions[k], cardinality(own), firsts[partitions[k] + 1], overlaps_others);
    for n in 1..cardinality(own) loop
      offsets[own[n]] := reserved.offsets[n];
      if reserved.offsets[n] > reserved.gap then gaps[own[n]] := reserved.gap; end if;
    end loop;
  end loop;
end $$;

-- Clears and sets timers: `dueAt` is null for one to clear. Timers that exist are locked in the order of their ids.
create function write_timers(timings json, failures text[]) returns void language plpgsql as $$
declare
  ids text[];
  cleared text[];
begin
  select array_agg(t.id), array_agg(t.id) filter (where t."dueAt" is null) into ids, cleared
  from json_to_recordset(timings) as t(owner int, id text, "dueAt" bigint) where failures[t.owner] is null;
  if cardinality(ids) > 1 and cleared is not null then
    perform from timers where id = any(ids) order by id for update;
  end if;
  if cleared is not null then delete from timers where id = any(cleared); end if;
  if cardinality(ids) > coalesce(cardinality(cleared), 0) then
    insert into timers (id, due_at, data)
    select t.id, t."dueAt", t.data from json_to_recordset(timings) as t(owner int, id text, "dueAt" bigint, data json)
    where failures[t.owner] is null and t."dueAt" is not null order by t.id collate "C"
    on conflict (id) do update set due_at = excluded.due_at, data = excluded.data;
  end if;
end $$;

-- Writes the appends that have not failed. The first three parameters are the result of check_appends, in this transaction.
-- `envelopes` has a line for each event. Event e is the `event_places[e]`-th of the write `event_writes[e]`.
--
-- If the store holds its topic, the result has the time of the events, and the partition, offset and gap of each.
create function write_appends(
  failures text[], heads int[], route text, streams text[], owners int[], messages json, replies json, changes json,
  envelopes text, event_writes int[], event_places int[], key_hashes int[], timings json, outgoing json, now_ms bigint
) returns json language plpgsql as $$
declare
  partitions int[];
  offsets bigint[];
  gaps bigint[];
  placed record;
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
  if timings is not null then perform write_timers(timings, failures); end if;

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
    select streams[e.write], heads[e.write] + e.place, e.envelope::json, stored_at, e.partition, e.log_offset, e.gap
    from unnest(event_writes, event_places, string_to_array(envelopes, E'\n'), partitions, offsets, gaps)
      as e(write, place, envelope, partition, log_offset, gap)
    where failures[owners[e.write]] is null;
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

-- An expired stream has no events, so only a first event can meet a tombstone. Each way of appending passes here.
create function refuse_expired_stream() returns trigger language plpgsql as $$
begin
  if exists (select from tombstones where digest = tombstone_of(new.stream)) then
    raise exception 'a stream of this append has expired' using errcode = 'TW010';
  end if;
  return new;
end $$;

-- The requests for locks give up soon, and are repeated: see 005_event-times.sql.
set local lock_timeout = '100ms';
do $$ begin
  loop
    begin
      create or replace trigger refuse_expired before insert on events for each row when (new.version = 1)
        execute function refuse_expired_stream();
      exit;
    exception when lock_not_available then
      perform pg_sleep(0.5);
    end;
  end loop;
end $$;

drop function refuse_expired;
