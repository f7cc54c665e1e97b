-- `tasks.publish` and `tasks.step` in one commit, for a process that consumes what it publishes. Where the step leaves room in a
-- queue, no older message is ready. The new ones are then inserted as taken by the session, and are not updated afterwards.
-- They are returned without their task, which the caller has.
create function tasks.step_and_publish(
  me int, my_epoch int, done_queues int[], done_ids bigint[], others json, wanted int[], rooms int[], floors bigint[],
  known bigint, queues int[], list json
) returns table (place int, id float8, attempt int, retries int, redelivered boolean, task json) language plpgsql as $$
declare
  room_left int[] := rooms;
  takers int[] := '{}';
begin
  -- The locks come in the order of `tasks.finish`, and before any row is locked.
  perform pg_advisory_xact_lock_shared(1952543595, me), pg_advisory_xact_lock_shared(1952543595, 0);
  if known <> (select version from tasks.topology) then
    raise exception using errcode = 'TW002', message = 'the topology has changed';
  end if;

  for place, id, attempt, retries, redelivered, task in
    select * from tasks.step(me, my_epoch, done_queues, done_ids, others, wanted, rooms, floors)
  loop
    room_left[place] := room_left[place] - 1;
    return next;
  end loop;

  for k in 1 .. cardinality(queues) loop
    place := array_position(wanted, queues[k]);
    continue when place is null or room_left[place] = 0;
    room_left[place] := room_left[place] - 1;
    takers[k] := me;
  end loop;

  return query
    with given as (
      insert into tasks.messages as m (queue, session, task)
      select queues[t.k], takers[t.k], t.task from json_array_elements(list) with ordinality as t(task, k) order by t.k
      returning m.queue, m.id, m.attempt, m.retries, m.redelivered, m.session
    )
    select array_position(wanted, g.queue), g.id::float8, g.attempt, g.retries, g.redelivered, null::json
    from given g where g.session is not null;
end $$;
