-- A store may hold its topic itself, so that no relay copies its events: see docs/adr/0043-the-log-reads-the-stores.md. That
-- state is an index and two triggers, and no row, so a copy of the rows in a migrated database does not have it.
create function holds_log() returns boolean language sql stable as $$ select to_regclass('events_in_log') is not null $$;

-- The records of the topic, with the columns of log.records. Of two equal keys in JSON, the later one counts.
create view log_records as
  select log_partition as partition, log_offset as record_offset, floor(extract(epoch from at) * 1000)::bigint as taken_at,
    octet_length(envelope::text) as size,
    concat('{"key":', envelope -> 'partitionkey', ',"envelope":', left(envelope::text, -1),
      ',"subject":', to_json(stream), ',"streamversion":', version, '}}') as message
  from events where log_offset is not null;

-- Kafka's default partitioner, as in packages/log/partition.ts. Each product of two 32-bit numbers fits into a bigint, since
-- the factor has only 31 bits.
create function partition_for_key(key text, partitions int) returns int language plpgsql immutable strict as $$
declare
  m constant bigint := 1540483477;
  mask constant bigint := 4294967295;
  bytes bytea := convert_to(key, 'UTF8');
  whole int := length(bytes) - length(bytes) % 4;
  hash bigint := 2538058380 # length(bytes);
  word bigint;
begin
  for i in 0 .. whole - 1 by 4 loop
    word := ((get_byte(bytes, i) | (get_byte(bytes, i + 1) << 8) | (get_byte(bytes, i + 2) << 16)
      | (get_byte(bytes, i + 3)::bigint << 24)) * m) & mask;
    hash := ((hash * m) # ((word # (word >> 24)) * m)) & mask;
  end loop;
  for i in whole .. length(bytes) - 1 loop
    hash := hash # (get_byte(bytes, i) << (8 * (i - whole)));
  end loop;
  if whole < length(bytes) then hash := (hash * m) & mask; end if;
  hash := ((hash # (hash >> 13)) * m) & mask;
  return ((hash # (hash >> 15)) & 2147483647) % partitions;
end $$;

-- Appends to a store that holds its topic take turns until their commit. So offsets have no gaps, and appear in order.
create function lock_log() returns void language sql as $$
  select pg_advisory_xact_lock(1702260325, 'events'::regclass::oid::int)
$$;

-- Its arguments are the number of partitions that keys are spread over, and the first offset of each.
create function place_in_log() returns trigger language plpgsql as $$
begin
  if current_setting('tradewind.knows_log', true) is distinct from 'on' then
    raise exception 'this event store holds its log (LOG_LAYOUT=stores), which needs Tradewind 0.4.0 or later';
  end if;
  perform lock_log();
  new.log_partition := partition_for_key(new.envelope ->> 'partitionkey', tg_argv[0]::int);
  new.log_offset := coalesce(
    (select e.log_offset + 1 from events e
      where e.log_partition = new.log_partition and e.log_offset is not null order by e.log_offset desc limit 1),
    (tg_argv[1]::bigint[])[new.log_partition + 1]);
  new.at := clock_timestamp();
  return new;
end $$;

create function skip_row() returns trigger language plpgsql as $$ begin return null; end $$;

-- Makes the store hold its topic. The log takes no more records for it, and `firsts` are the ends of its partitions there.
-- Appends wait while the index is built.
create function hold_log(spread int, firsts bigint[]) returns void language plpgsql as $$
declare
  nexts bigint[] := firsts;
  waiting record;
begin
  perform from relay_leases where lane = 'log' for no key update;
  lock table events in exclusive mode;
  if exists (select from pg_trigger where tgrelid = 'events'::regclass and tgname = 'place_in_log') then return; end if;

  -- An event that was published but not yet noted as such comes twice, as after a relay's crash.
  for waiting in
    select e.position, partition_for_key(e.envelope ->> 'partitionkey', spread) as partition
    from waiting_events(0, null) w(id) join events e on e.position = w.id order by e.position
  loop
    update events set log_partition = waiting.partition, log_offset = nexts[waiting.partition + 1], at = clock_timestamp()
    where position = waiting.position;
    nexts[waiting.partition + 1] := nexts[waiting.partition + 1] + 1;
  end loop;

  create unique index events_in_log on events (log_partition, log_offset) where log_offset is not null;
  execute format('create trigger place_in_log before insert on events for each row execute function place_in_log(%L, %L)', spread, firsts);
  -- An append that waits for the lock above may have decided already that its events need rows.
  create trigger skip_row before insert on outbox_log for each row execute function skip_row();
  delete from outbox_log;
  delete from published_ahead;
  update relay_position set position = null, ahead = '{}', awaited = null, writers = '{}' where single;
  update relay_mode set follows_position = false where single;
end $$;

-- The places of the events that follow these versions of streams, in the order of their offsets. The function is volatile,
-- so that it sees what its own statement has appended.
create function places_after(streams text[], heads int[]) returns json language plpgsql as $$
begin
  if not holds_log() then return null; end if;
  return (
    select json_agg(json_build_array(e.stream, e.version, e.log_partition, e.log_offset, floor(extract(epoch from e.at) * 1000)) order by e.log_offset)
    from unnest(streams, heads) as s(name, head) join events e on e.stream = s.name and e.version > s.head);
end $$;

-- As in 009_same-table.sql. The log's lock comes before all others, so that no two appends wait for each other.
create or replace function begin_append(locks int[]) returns boolean language plpgsql as $$
declare
  holds boolean := holds_log();
begin
  if nullif(current_setting('tradewind.events_table', true), '') <> 'events'::regclass::oid::text then
    raise exception 'the table of events was replaced' using errcode = 'TW001';
  end if;
  perform pg_advisory_xact_lock_shared(1702260323, 0); -- see read_all and follow_leader
  if holds then perform lock_log(); end if;
  perform pg_advisory_xact_lock(1702260324, lock) from unnest(locks) lock;
  if holds then return false; end if;
  -- A statement of its own: its snapshot must be younger than the locks.
  return not exists (select from relay_mode where single and follows_position);
end $$;

-- A store that holds its topic has no position to follow.
create or replace trigger follow_leader after insert or update on relay_leases for each row
when (new.lane = 'log' and not holds_log()) execute function follow_leader();
