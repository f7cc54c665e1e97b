-- A tombstone keeps the name of an expired stream from being used again. It is a digest, so it shows no id.
create table tombstones (digest uuid primary key);

create function tombstone_of(name text) returns uuid language sql stable strict as $$
  select encode(substr(sha256(convert_to(name, 'UTF8')), 1, 16), 'hex')::uuid
$$;

-- Each way of appending passes here, with a snapshot that is younger than its locks.
create function refuse_expired() returns trigger language plpgsql as $$
begin
  if exists (select from added a where (select true from tombstones t where t.digest = tombstone_of(a.stream))) then
    raise exception 'a stream of this append has expired' using errcode = 'TW010';
  end if;
  return null;
end $$;

-- As in 011_hold-log.sql. It also refuses a release that would take deleted data for lost, or for never written.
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
  if holds then perform lock_log(); end if;
  perform pg_advisory_xact_lock(1702260324, lock) from unnest(locks) lock;
  if holds then return false; end if;
  -- A statement of its own: its snapshot must be younger than the locks.
  return not exists (select from relay_mode where single and follows_position);
end $$;

-- Deletes whole streams and levels, and appends the notice of that. The events go before the locks are taken, so that appends
-- wait only for the check that no event is left. An event that is still a record of the log is left.
create function remove_streams(
  locks int[], streams text[], versions int[], leaves_tombstones boolean, level_names text[], notice_stream text, notice json
) returns void language plpgsql as $$
declare
  firsts json := (select data -> 'firsts' from levels where name = 'store:deleted:expiry');
  needs_row boolean;
  noticed_at bigint;
begin
  -- The last record of a partition stays for now, since it gives the notice its offset.
  for k in 1..cardinality(streams) loop
    delete from events where stream = streams[k] and version <= versions[k]
      and (log_offset is null or log_offset < (firsts ->> log_partition)::bigint - 1);
  end loop;
  if cardinality(streams) > 0 then needs_row := begin_append(locks); end if;
  if notice is not null then
    insert into events (stream, version, envelope) values (notice_stream, 1, notice) returning position into noticed_at;
    if needs_row then insert into outbox_log (id) values (noticed_at); end if;
  end if;
  delete from events where stream = any (streams) and version <= versions[array_position(streams, stream)]
    and (log_offset < (firsts ->> log_partition)::bigint or not holds_log());
  if exists (select from events where stream = any (streams)) then
    raise exception 'a stream that was to expire has newer events' using errcode = 'TW010';
  end if;
  if leaves_tombstones then
    insert into tombstones select tombstone_of(name) from unnest(streams) name on conflict do nothing;
  end if;
  delete from snapshots where stream = any (streams);
  delete from levels where name = any (level_names);
end $$;

-- Most levels are receipts, which change once or twice. Only new pages are filled further.
alter table levels set (fillfactor = 85);

-- The request for the table's lock gives up soon, and is repeated: see 005_event-times.sql.
set local lock_timeout = '100ms';
do $$
begin
  loop
    begin
      create trigger refuse_expired after insert on events referencing new table as added
        for each statement execute function refuse_expired();
      exit;
    exception when lock_not_available then
      perform pg_sleep(0.5);
    end;
  end loop;
end $$;
