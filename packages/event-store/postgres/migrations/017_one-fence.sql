-- The fence keeps earlier releases away (docs/adr/0068-one-fence.md), so no function asks any more what a session knows.

-- As in 015_appends-overlap.sql. A null among the locks lets the append overlap others.
create or replace function begin_append(locks int[]) returns boolean language plpgsql as $$
declare
  holds boolean := holds_log();
begin
  if nullif(current_setting('tradewind.events_table', true), '') <> 'events'::regclass::oid::text then
    raise exception 'the table of events was replaced' using errcode = 'TW001';
  end if;
  perform pg_advisory_xact_lock_shared(1702260323, 0); -- see read_all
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

-- As in 015_appends-overlap.sql. Each statement here has a new snapshot, which is younger than the locks that were taken before it.
create or replace function place_in_log() returns trigger language plpgsql as $$
declare
  after_last bigint;
  gap bigint;
  is_own boolean;
begin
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

-- A store has no position while it is new, if it is of the first formats, or after a move from a store that held its topic.
-- Its events get rows until a relay takes the lease of the log. That commit sets the position.
create or replace function follow_leader() returns trigger language plpgsql as $$
begin
  if (select follows_position from relay_mode where single) then return null; end if;
  -- Appends in flight write rows. Those that see the new mode draw higher positions.
  update relay_position set position = (select coalesce(max(position), 0) from events) where single;
  update relay_mode set follows_position = true where single;
  return null;
end $$;

-- The first formats have an idempotency key with the quotes of its header. Such a response gets a row under the plain key.
-- If the plain key has a response of its own, the quoted one wins. The pattern is that of chassis/http/idempotency.ts.
insert into answers as plain (scope, key, fingerprint, status, headers, body, at)
select distinct on (scope, unquoted) scope, unquoted, fingerprint, status, headers, body, at
from answers, regexp_replace(substring(key from '^"((?:[^"\\]|\\["\\])+)"(?:;.*)?$'), '\\(.)', '\1', 'g') as unquoted
where starts_with(key, '"') and not starts_with(unquoted, '"')
order by scope, unquoted, at
on conflict (scope, key) do update
set fingerprint = excluded.fingerprint, status = excluded.status, headers = excluded.headers, body = excluded.body, at = excluded.at
where plain.at <> excluded.at;
