-- The age of the outbox's backlog comes from this column. Older events have no time: those that wait have outbox rows.
--
-- Appends queue behind a request for the table's lock, and a dump or the ledger may hold the table for minutes. So the
-- request gives up soon, and is repeated. It has a transaction of its own, since appends lock their tables in either order.
set local lock_timeout = '100ms';
do $$ begin
  loop
    begin
      alter table events add column at timestamptz, alter column at set default now();
      exit;
    exception when lock_not_available then
      perform pg_sleep(0.5);
    end;
  end loop;
end $$;
