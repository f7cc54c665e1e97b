-- Lists the appends of a group that conflict with what is committed. The parameters are those of append_group. The function
-- takes no lock, so it can miss a concurrent commit.
create or replace function find_conflicts(streams text[], expected int[], owners int[], messages json, replies json, changes json)
returns int[] language plpgsql as $$
begin
  return array(
    select w.owner from unnest(streams, expected, owners) as w(stream, version, owner)
    where (select true from events e where e.stream = w.stream and e.version = w.version + 1)
    union all
    select m.owner from json_to_recordset(messages) as m(owner int, consumer text, id text)
    where (select true from inbox i where i.consumer = m.consumer and i.message_id = m.id)
    union all
    select r.owner from json_to_recordset(replies) as r(owner int, scope text, key text)
    where (select true from answers a where a.scope = r.scope and a.key = r.key)
    union all
    select c.owner from json_to_recordset(changes) as c(owner int, name text, expected int)
    where c.expected < (select l.revision from levels l where l.name = c.name));
end $$;
