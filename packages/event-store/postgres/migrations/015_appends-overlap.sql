-- Appends to a store that holds its topic overlap: see docs/adr/0043-the-log-reads-the-stores.md. An append reserves its offsets
-- by locks, and may commit before the append that has the offsets before them. The log shows no event behind such a gap.

-- Whoever has this lock may write the event at this offset.
create function try_lock_offset(partition int, record_offset bigint) returns boolean language sql as $$
  select pg_try_advisory_xact_lock(hashint8extended(record_offset * 32768 + partition, 'events'::regclass::oid::bigint))
$$;

-- Waits for the open appends, and moves the events behind each gap forward. No reader has seen their offsets.
create function close_gaps() returns void language plpgsql as $$
declare
  hidden record;
begin
  perform lock_log();
  for hidden in select * from events_behind_gaps order by dense_offset loop
    update events set log_offset = hidden.dense_offset, log_gap = null where position = hidden.position;
  end loop;
end $$;

-- Closes the gaps, if one is left by an append that was rolled back. Other appends wait meanwhile, so it gives up soon.
create function close_abandoned_gaps() returns void language plpgsql set lock_timeout = '1s' as $$
declare
  gap record;
begin
  for gap in select * from log_gaps loop
    continue when not try_lock_offset(gap.partition, gap.first_missing);
    continue when exists (select from events where log_partition = gap.partition and log_offset = gap.first_missing);
    perform close_gaps();
    return;
  end loop;
exception when lock_not_available or deadlock_detected then
  return;
end $$;

create function tend_log() returns trigger language plpgsql as $$
begin
  perform close_abandoned_gaps();
  return null;
end $$;

-- As in 011_hold-log.sql. Each statement here has a new snapshot, which is younger than the locks that were taken before it.
create or replace function place_in_log() returns trigger language plpgsql as $$
declare
  after_last bigint;
  gap bigint;
  is_own boolean;
begin
  if current_setting('tradewind.knows_log', true) is distinct from 'on' then
    raise exception 'this event store holds its log (LOG_LAYOUT=stores), which needs Tradewind 0.4.0 or later';
  end if;
  if current_setting('tradewind.overlaps', true) is distinct from 'true' then perform lock_log(); end if;
  new.log_partition := partition_for_key(new.envelope ->> 'partitionkey', tg_argv[0]::int);
  select e.log_offset + 1, e.log_gap, e.xmin = pg_current_xact_id()::xid into after_last, gap, is_own from events e
  where e.log_partition = new.log_partition and e.log_offset is not null order by e.log_offset desc limit 1;
  new.log_offset := coalesce(after_last, (tg_argv[1]::bigint[])[new.log_partition + 1]);

  -- An append looks once whether a gap has been filled. Noting a gap that is gone does no harm.
  if gap is not null and not is_own then
    select o into gap from log_cuts c, generate_series(greatest(gap, (c.firsts ->> new.log_partition)::bigint), after_last - 2) o
    where (select true from events e where e.log_partition = new.log_partition and e.log_offset = o) is null limit 1;
  end if;
  gap := coalesce(gap, new.log_offset);

  while current_setting('tradewind.overlaps', true) = 'true' loop
    if try_lock_offset(new.log_partition, new.log_offset) then
      exit when not exists (select from events e where e.log_partition = new.log_partition and e.log_offset = new.log_offset);
    end if;
    new.log_offset := new.log_offset + 1;
  end loop;
  new.log_gap := nullif(gap, new.log_offset);
  new.at := clock_timestamp();
  return new;
end $$;

-- As in 011_hold-log.sql. An offset behind a gap may still change, so it is null here.
create or replace function places_after(streams text[], heads int[]) returns json language plpgsql as $$
begin
  if not holds_log() then return null; end if;
  return (
    select json_agg(json_build_array(e.stream, e.version, e.log_partition, case when e.log_gap is null then e.log_offset end,
      floor(extract(epoch from e.at) * 1000)) order by e.log_offset)
    from unnest(streams, heads) as s(name, head) join events e on e.stream = s.name and e.version > s.head);
end $$;

-- As in 013_tombstones.sql. A null among the locks lets the append overlap others. Earlier releases pass none: they take each
-- offset for final, so they get the log to themselves, and without gaps.
create or replace function begin_append(locks int[]) returns boolean language plpgsql as $$
declare
  holds boolean := holds_log();
begin
  if nullif(current_setting('tradewind.events_table', true), '') <> 'events'::regclass::oid::text then
    raise exception 'the table of events was replaced' using errcode = 'TW001';
  end if;
  if current_setting('tradewind.knows_deletion', true) is distinct from 'on' then
    if exists (select from levels where name >= 'store:deleted:' and name < 'store:deleted;') then
      raise exception 'this event store has deleted data on purpose, which needs Tradewind 0.6.0 or later';
    end if;
  end if;
  perform pg_advisory_xact_lock_shared(1702260323, 0); -- see read_all and follow_leader
  if holds then
    if set_config('tradewind.overlaps', (array_position(locks, null) is not null)::text, true)::boolean then
      perform pg_advisory_xact_lock_shared(1702260325, 'events'::regclass::oid::int); -- see lock_log
    else
      perform close_gaps();
    end if;
  end if;
  perform pg_advisory_xact_lock(1702260324, lock) from unnest(locks) lock;
  if holds then return false; end if;
  -- A statement of its own: its snapshot must be younger than the locks.
  return not exists (select from relay_mode where single and follows_position);
end $$;

-- As in 005_relay-position.sql. An event behind a gap waits for the log too.
create or replace function waiting_events(after bigint, up_to int) returns setof bigint language plpgsql stable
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
    union
    select position from events_behind_gaps where position > after
    order by 1 limit up_to;
end $$;

-- Takes back a commit to several stores. The error's detail lists the appends that have failed.
create function refuse_joint_commit(failures text[]) returns boolean language plpgsql as $$
begin
  raise exception 'a commit to several stores is taken back, and its steps are made one by one' using errcode = 'TW011',
    detail = (select string_agg(k::text, ',') from unnest(failures) with ordinality as f(failure, k) where failure is not null);
end $$;

-- The requests for locks give up soon, and are repeated: see 005_event-times.sql.
set local lock_timeout = '100ms';
do $$ begin
  loop
    begin
      create trigger tend_log after insert or update on relay_leases for each row when (holds_log()) execute function tend_log();

      -- The view is locked before its table, as by its readers.
      alter view log_records reset (security_barrier);

      -- The first offset of the partition that had no event when this one was written; null if all earlier ones had.
      alter table events add column log_gap bigint;

      -- The offsets at which retention has cut the partitions. A hole below them is no gap.
      create view log_cuts as select (select data -> 'firsts' from levels where name = 'store:deleted:expiry') as firsts;

      -- The first gap of each partition that has one. Only the partition's last event and its few neighbours are read.
      create view log_gaps as
        select p.partition, missing.o as first_missing
        from unnest(array(
            select generate_series(0, partitions - 1) from pinned_partitions
            where single and exists (select from pg_trigger where tgrelid = 'events'::regclass and tgname = 'place_in_log')
          )) as p(partition),
          lateral (
            select log_offset, log_gap from events
            where log_partition = p.partition and log_offset is not null order by log_offset desc limit 1) last,
          lateral (
            select o from log_cuts c, generate_series(greatest(last.log_gap, (c.firsts ->> p.partition)::bigint), last.log_offset - 1) o
            where last.log_gap is not null and (select true from events where log_partition = p.partition and log_offset = o) is null
            limit 1) missing;

      create view events_behind_gaps as
        select e.* from log_gaps g, lateral (
          select position, g.first_missing - 1 + row_number() over (order by log_offset) as dense_offset
          from events where log_partition = g.partition and log_offset > g.first_missing) e;

      -- As in 011_hold-log.sql. A statement looks for gaps only if it meets an event that has overtaken another.
      create or replace view log_records as
        select log_partition as partition, log_offset as record_offset, floor(extract(epoch from at) * 1000)::bigint as taken_at,
          octet_length(envelope::text) as size,
          concat('{"key":', envelope -> 'partitionkey', ',"envelope":', left(envelope::text, -1),
            ',"subject":', to_json(stream), ',"streamversion":', version, '}}') as message
        from events
        where log_offset is not null and (log_gap is null or coalesce(
          log_offset < ((select jsonb_object_agg(partition, first_missing) from log_gaps) -> log_partition::text)::bigint, true));
      exit;
    exception when lock_not_available then
      perform pg_sleep(0.5);
    end;
  end loop;
end $$;
