-- A restore into a database that is in use makes its tables anew, and leaves the connections open. A connection notes the
-- table that it has found, and appends to no other. Connections of 0.1.0 and 0.2.0 note none, and a note that a pooler has
-- reset is empty.
create or replace function begin_append(locks int[]) returns boolean language plpgsql as $$
begin
  if nullif(current_setting('tradewind.events_table', true), '') <> 'events'::regclass::oid::text then
    raise exception 'the table of events was replaced' using errcode = 'TW001';
  end if;
  perform pg_advisory_xact_lock_shared(1702260323, 0); -- see read_all and follow_leader
  perform pg_advisory_xact_lock(1702260324, lock) from unnest(locks) lock;
  -- A statement of its own: its snapshot must be younger than the locks.
  return not exists (select from relay_mode where single and follows_position);
end $$;
