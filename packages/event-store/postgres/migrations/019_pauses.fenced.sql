-- Earlier releases kept the pause of a worker, and the shares of its limits, in levels.
with old as (delete from levels where name >= 'limits:' and name < 'limits;' returning name, data)
insert into backlog_queues (queue, state)
select substr(name, length('limits:state:') + 1), jsonb_build_object('paused', data -> 'paused')
from old where name ^@ 'limits:state:' and json_typeof(data -> 'paused') = 'object'
on conflict (queue) do update set state = backlog_queues.state || excluded.state;
