-- write_appends places its events itself, so the trigger need not be called for them.
create function skip_placed_events() returns void language plpgsql as $$
declare
  layout text[] := (
    select string_to_array(encode(tgargs, 'escape'), E'\\000') from pg_trigger
    where tgrelid = 'events'::regclass and tgname = 'place_in_log' and tgqual is null);
begin
  if layout is null then return; end if;
  execute format(
    'create or replace trigger place_in_log before insert on events for each row when (new.log_offset is null) execute function place_in_log(%L, %L)',
    layout[1], layout[2]);
end $$;

alter function hold_log rename to begin_holding_log;

create function hold_log(spread int, firsts bigint[]) returns void language plpgsql as $$
begin
  perform begin_holding_log(spread, firsts);
  perform skip_placed_events();
end $$;

-- The request for the table's lock gives up soon, and is repeated: see 005_event-times.sql.
set local lock_timeout = '100ms';
do $$ begin
  loop
    begin
      perform skip_placed_events();
      exit;
    exception when lock_not_available then
      perform pg_sleep(0.5);
    end;
  end loop;
end $$;
