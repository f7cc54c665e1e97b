-- The step of a saga changes one receipt and one timer. Starting a statement that handles many costs more than those rows do.

alter function change_levels rename to change_any_levels;

-- Writes a lone level that has only data, if it is at its expected revision. All other cases go to change_any_levels.
create function change_levels(changes json, failed int[], out moved int[], out short int[]) language plpgsql as $$
declare
  lone record;
begin
  if failed = '{}' and json_array_length(changes) = 1 then
    select * into lone from json_to_recordset(changes) as c(name text, expected int, below int, free int, held int, spent int, data json);
    if lone.data is not null and num_nonnulls(lone.below, lone.free, lone.held, lone.spent) = 0 then
      if lone.expected = 0 then
        insert into levels (name, revision, free, held, spent, data) values (lone.name, 1, 0, 0, 0, lone.data) on conflict do nothing;
      else
        update levels set revision = revision % 2000000000 + 1, data = lone.data where name = lone.name and revision = lone.expected;
      end if;
      if found then return; end if;
    end if;
  end if;
  select * into moved, short from change_any_levels(changes, failed);
end $$;

-- As in 001_event-store.sql. All appends lock timers in the order of their ids.
create or replace function set_timers(timings json, failures text[]) returns void language plpgsql as $$
declare
  timer record;
begin
  for timer in
    select * from json_to_recordset(timings) as w(owner int, id text, "dueAt" bigint, data json)
    where failures[w.owner] is null order by w.id collate "C", w."dueAt" nulls first
  loop
    if timer."dueAt" is null then
      delete from timers where id = timer.id;
    else
      insert into timers (id, due_at, data) values (timer.id, timer."dueAt", timer.data)
      on conflict (id) do update set due_at = excluded.due_at, data = excluded.data;
    end if;
  end loop;
end $$;
