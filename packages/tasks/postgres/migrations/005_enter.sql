-- Queues the messages of a group of appends, in the commit of those. `owner` is a message's append, and `failures` is not null
-- for an append that has failed. A message that is `claimed` is stored as taken by the session, which is null if none is.
-- The result has the ids of the claimed messages, which rise in the order of `copies`.
create function tasks.enter(me int, my_epoch int, known bigint, copies json, failures text[]) returns bigint[] language plpgsql as $$
declare
  -- The locks come in the order of `tasks.finish`. An assignment takes them without starting the executor.
  session_lock boolean := pg_advisory_xact_lock_shared(1952543595, me) is null;
  topology_lock boolean := pg_advisory_xact_lock_shared(1952543595, 0) is null;
  version bigint;
  is_alive boolean;
  ids bigint[];
begin
  select t.version, exists (select from tasks.sessions s where s.id = me and s.epoch = my_epoch) into version, is_alive from tasks.topology t;
  if me is not null and not is_alive then raise exception using errcode = 'TW001', message = 'the session is over'; end if;
  if version <> known then raise exception using errcode = 'TW002', message = 'the topology has changed'; end if;
  with given as (
    insert into tasks.messages as m (queue, session, task)
    select c.queue, case when c.claimed then me end, c.task
    from rows from (json_to_recordset(copies) as (owner int, queue int, claimed boolean, task json))
      with ordinality as c(owner, queue, claimed, task, k)
    where failures[c.owner] is null order by c.k
    returning m.id, m.session
  )
  select array(select id from given where session is not null) into ids;
  return ids;
end $$;
