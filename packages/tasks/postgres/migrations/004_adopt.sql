-- Stores messages as taken by a session whose handlers have begun with them already. The ids rise in the order of `list`.
create function tasks.adopt(me int, my_epoch int, queues int[], list json) returns setof bigint language plpgsql as $$
begin
  perform pg_advisory_xact_lock_shared(1952543595, me);
  if not exists (select from tasks.sessions s where s.id = me and s.epoch = my_epoch) then
    raise exception using errcode = 'TW001', message = 'the session is over';
  end if;
  return query
    with given as (
      insert into tasks.messages as m (queue, session, task)
      select queues[t.k], me, t.task from json_array_elements(list) with ordinality as t(task, k) order by t.k
      returning m.id
    )
    select id from given;
end $$;
