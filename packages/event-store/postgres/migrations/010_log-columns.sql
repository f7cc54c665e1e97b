-- An event's place in the log, if this store holds its topic. The lock is taken as in 005_event-times.sql.
set local lock_timeout = '100ms';
do $$ begin
  loop
    begin
      alter table events add column log_partition smallint, add column log_offset bigint;
      exit;
    exception when lock_not_available then
      perform pg_sleep(0.5);
    end;
  end loop;
end $$;
