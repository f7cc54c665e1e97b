-- The commands that wait, as backlog.ts describes them. Times are epoch milliseconds by this server's clock.
--
-- Plans are made once, perhaps while the tables are empty, when all indexes seem equally good. So each statement can use only
-- one index: the others begin with another column, or have a condition that the statement does not imply.
create table backlog (
  id text collate "C",
  queue text collate "C",
  key text collate "C" not null,
  lane int not null,
  in_order boolean not null,
  rank float8 not null,
  tie float8 not null,
  due_at float8 not null,
  place float8 not null generated always as (case when in_order then rank else due_at end) stored,
  since float8 not null,
  sent_at float8 not null,
  series text collate "C",
  waits_for text not null,
  holder text,
  redelivered boolean not null,
  is_repeated boolean not null default false, -- The command was asked for again while the row was held.
  notes json not null,
  task json not null,
  primary key (id, queue)
) with (autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_threshold = 2000, autovacuum_vacuum_cost_delay = 0);
create index backlog_lines_up on backlog (queue, key, lane, place, tie) where holder is null;
create index backlog_held on backlog (queue) where length(holder) > 0;
create index backlog_series on backlog (series, queue) where series is not null;
create index backlog_ages on backlog (queue, since, id) where since > 0;

-- One row for each key and lane whose first command may start at `turn`. The lane -1 has the end of the key's hold.
create table backlog_lines (
  key text collate "C",
  lane int,
  queue text collate "C",
  turn float8 not null,
  claimed_at float8 not null default 0,
  primary key (key, lane, queue)
) with (autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0);
create index backlog_turns on backlog_lines (queue, lane, turn, key) where turn > 0;

create table backlog_queues (
  queue text collate "C" primary key,
  revision bigint not null default 0,
  changes bigint not null default 0,
  state jsonb not null default '{}',
  holders jsonb not null default '{}',
  counts jsonb not null default '{}' -- The rows by their lane and `waits_for`, with a space between.
) with (fillfactor = 20);

create function backlog_now() returns float8 language sql return extract(epoch from clock_timestamp()) * 1000;

create function backlog_lanes(counts jsonb) returns int[] language plpgsql immutable as $$
begin
  return array(select distinct split_part(name, ' ', 1)::int from jsonb_object_keys(counts) name);
end $$;

-- Returns the counts with these rows added, or with a negative sign, taken away.
create function count_backlog(q text, counts jsonb, ids text[], sign int) returns jsonb language plpgsql stable as $$
begin
  return (
    select coalesce(jsonb_object_agg(name, total), '{}') from (
      select name, sum(n) as total from (
        select c.key as name, c.value::int as n from jsonb_each_text(counts) c
        union all
        select b.lane || ' ' || b.waits_for, sign from backlog b where b.id = any(ids) and b.queue = q
      ) parts group by name having sum(n) <> 0
    ) totals);
end $$;

-- A stable function reads everything from one snapshot.
create function view_backlog(q text, want int) returns jsonb language plpgsql stable as $$
declare
  at float8 := backlog_now();
  known backlog_queues := (select b from backlog_queues b where b.queue = q);
  lanes int[] := backlog_lanes(coalesce(known.counts, '{}'));
  held jsonb := (
    select coalesce(jsonb_agg(jsonb_build_object('id', id, 'key', key, 'lane', lane, 'holder', holder)), '[]')
    from backlog b where b.queue = q and length(b.holder) > 0);
begin
  return jsonb_build_object(
    'now', at, 'revision', coalesce(known.revision, 0), 'state', coalesce(known.state, '{}'),
    'size', (select coalesce(sum(value::int), 0) from jsonb_each_text(known.counts)),
    'holders', coalesce(known.holders, '{}'), 'held', held,
    'ready', (
      select coalesce(jsonb_agg(
        jsonb_build_object('id', r.id, 'key', l.key, 'lane', l.lane, 'dueAt', r.due_at, 'turn', l.turn)
        order by l.lane, l.turn, l.key, r.place, r.tie), '[]')
      from (
        select first.*, count(*) over (partition by first.lane) as lines from unnest(lanes) used(lane), lateral (
          select key, lane, turn from backlog_lines
          where queue = q and lane = used.lane and turn > 0 and turn <= at and want > 0
          order by turn, key limit want + jsonb_array_length(held)) first
      ) l, lateral (
        select id, due_at, place, tie from backlog where queue = q and key = l.key and lane = l.lane and holder is null
        order by place, tie limit ceil(want::float8 / l.lines)) r
      where r.due_at <= at),
    'nextAt', (
      select min(next.turn) from unnest(lanes) used(lane), lateral (
        select turn from backlog_lines where queue = q and lane = used.lane and turn > 0 and turn > at order by turn limit 1) next));
end $$;

-- Lists the lines that these keys have now. A key that keeps its order has only the line of its first row, and the free one.
create function line_up_backlog(q text, keys text[], lanes int[], claimed text[], at float8) returns void language plpgsql as $$
begin
  with known as materialized (
    select k.key, coalesce(l.held_until, 0) as held_until,
      case when k.key = any(claimed) then at else coalesce(l.claimed_at, 0) end as claimed_at
    from (select distinct unnest(keys) collate "C") k(key), lateral (
      select max(turn) filter (where lane = -1) as held_until, max(claimed_at) as claimed_at
      from backlog_lines where key = k.key and queue = q) l
  ), heads as (
    select k.key, used.lane, k.claimed_at,
      case when used.lane = 0 then h.due_at else greatest(h.due_at, k.held_until, k.claimed_at) end as turn,
      used.lane = 0 or row_number() over by_place = 1 or not first_value(h.in_order) over by_place as is_listed
    from known k, unnest(lanes) used(lane), lateral (
      select due_at, place, tie, in_order from backlog
      where queue = q and key = k.key and lane = used.lane and holder is null order by place, tie limit 1) h
    window by_place as (partition by k.key order by h.place, h.tie)
  ), listed as materialized (
    select * from heads where is_listed
  ), dropped as (
    delete from backlog_lines
    where key = any(keys) and queue = q and lane >= 0 and (key, lane) not in (select key, lane from listed)
  )
  insert into backlog_lines as l (key, lane, queue, turn, claimed_at) select key, lane, q, turn, claimed_at from listed
  on conflict (key, lane, queue) do update set turn = excluded.turn, claimed_at = excluded.claimed_at
  where (l.turn, l.claimed_at) <> (excluded.turn, excluded.claimed_at);
end $$;

-- Makes one step. `ids` names the rows of all its lists but the claim, and `tasks` has the messages of `add`. Without a holder,
-- `discard` deletes rows whoever holds them.
create function step_backlog(q text, step jsonb, ids text[], tasks text[], out view jsonb, out claimed json) language plpgsql as $$
declare
  me text := step #>> '{holder,id}';
  known backlog_queues;
  at float8;
  keys text[];
  claimed_keys text[] := '{}';
  touched_series text[];
  freed text[] := '{}';
begin
  perform pg_advisory_xact_lock(1650550635, hashtext(q));
  at := backlog_now();
  known := coalesce((select b from backlog_queues b where b.queue = q), (q, 0, 0, '{}', '{}', '{}')::backlog_queues);
  touched_series := array(
    select series from backlog where id = any(ids) and queue = q and series || '' is not null
    union select a ->> 'series' from jsonb_array_elements(step -> 'add') a where a ? 'series');
  if cardinality(touched_series) > 0 then
    ids := ids || array(select id from backlog where series = any(touched_series) and queue = q);
  end if;
  keys := array(select key from backlog where id = any(ids) and queue = q)
    || array(select a ->> 'key' from jsonb_array_elements(step -> 'add') a);
  known.counts := count_backlog(q, known.counts, ids, -1);

  if step ? 'discard' then delete from backlog where id = any(ids) and queue = q; end if;
  if step ? 'remove' then
    delete from backlog
    where id = any(array(select jsonb_array_elements_text(step -> 'remove'))) and queue = q and holder = me and not is_repeated;
  end if;
  if step ?| '{remove,putBack}' then
    freed := array(
      select id from backlog where queue = q and holder = me and is_repeated and id = any(array(
        select jsonb_array_elements_text(step -> 'remove') union all select p ->> 'id' from jsonb_array_elements(step -> 'putBack') p)));
  end if;
  if step ? 'putBack' then
    update backlog b set holder = null, lane = p.lane, due_at = at + p."waitMs", waits_for = p."waitsFor", notes = p.notes
    from jsonb_to_recordset(step -> 'putBack') p(id text, lane int, "waitMs" float8, "waitsFor" text, notes json)
    where b.id = any(ids) and b.id = p.id and b.queue = q and b.holder = me;
  end if;
  if cardinality(freed) > 0 then
    update backlog set holder = null, is_repeated = false, lane = 0, due_at = at, waits_for = 'recheck' where id = any(freed) and queue = q;
  end if;
  if step ? 'release' then
    update backlog b set holder = null, redelivered = true, is_repeated = false
    from jsonb_to_recordset(step -> 'release') r(id text, holder text)
    where b.id = any(ids) and b.id = r.id and b.queue = q and b.holder = r.holder;
  end if;

  if step ? 'add' then
    insert into backlog as b
      (id, queue, key, lane, in_order, rank, tie, due_at, since, sent_at, series, waits_for, holder, redelivered, notes, task)
    select a.id, q, a.key, a.lane, a."inOrder", a.rank, coalesce(a.tie, known.changes + a.k / (cardinality(tasks) + 1.0)),
      at + a."waitMs", at, a."sentAt", a.series, a."waitsFor", case when a."isHeld" then me end, a.redelivered, a.notes, tasks[a.k]::json
    from rows from (jsonb_to_recordset(step -> 'add') as (
      id text, key text, lane int, "inOrder" boolean, rank float8, tie float8, "waitMs" float8, "sentAt" float8, series text,
      "waitsFor" text, "isHeld" boolean, redelivered boolean, notes json
    )) with ordinality a(id, key, lane, "inOrder", rank, tie, "waitMs", "sentAt", series, "waitsFor", "isHeld", redelivered, notes, k)
    on conflict (id, queue) do update set
      holder = coalesce(b.holder, excluded.holder),
      sent_at = least(b.sent_at, excluded.sent_at),
      task = case when excluded.sent_at <= b.sent_at then excluded.task else b.task end,
      redelivered = case when excluded.sent_at <= b.sent_at then excluded.redelivered else b.redelivered end,
      is_repeated = b.is_repeated or excluded.sent_at <= b.sent_at and b.holder is not null
    where excluded.sent_at <= b.sent_at or excluded.holder is not null;
  end if;
  if cardinality(touched_series) > 0 then
    update backlog set series = null, lane = 0, due_at = at, waits_for = 'replaced'
    where queue = q and id = any(array(
      select id from (
        select id, holder, row_number() over (partition by series order by rank desc, tie desc) as age
        from backlog where series = any(touched_series) and queue = q) members
      where age > 1 and holder is null));
  end if;

  if step ? 'recheck' then
    update backlog set is_repeated = holder is not null,
      lane = case when holder is null then 0 else lane end,
      due_at = case when holder is null then at else due_at end,
      waits_for = case when holder is null then 'recheck' else waits_for end
    where id = any(array(select jsonb_array_elements_text(step -> 'recheck'))) and queue = q and (lane <> 0 or holder is not null);
  end if;
  if step ? 'hold' then
    delete from backlog_lines where queue = q and lane = -1 and turn > 0 and turn <= at;
    insert into backlog_lines as l (key, lane, queue, turn)
    select h.key, -1, q, at + max(h."forMs") from jsonb_to_recordset(step -> 'hold') h(key text, "forMs" float8) group by h.key
    on conflict (key, lane, queue) do update set turn = greatest(l.turn, excluded.turn);
    keys := keys || array(select h ->> 'key' from jsonb_array_elements(step -> 'hold') h);
  end if;
  if step ? 'lift' then
    with lifted as (delete from backlog_lines where queue = q and lane = -1 and turn > 0 returning key),
    due as (update backlog set due_at = at where queue = q and since > 0 and waits_for = step ->> 'lift' and due_at > at returning key)
    select keys || array(select key from lifted union select key from due) into keys;
  end if;
  if step ? 'state' then
    known.state := jsonb_strip_nulls(known.state || (step -> 'state'));
    known.revision := known.revision + 1;
  end if;
  known.counts := count_backlog(q, known.counts, ids, 1);

  if (step #>> '{claim,revision}')::bigint = known.revision then
    known.state := jsonb_strip_nulls(known.state || coalesce(step #> '{claim,state}', '{}'));
    known.revision := known.revision + 1;
    with taken as (
      update backlog set holder = me
      where id = any(array(select jsonb_array_elements_text(step #> '{claim,ids}'))) and queue = q
        and coalesce(holder, '') = '' and due_at <= at
      returning *)
    select coalesce(array_agg(key), '{}'), json_agg(json_build_object(
      'id', id, 'key', key, 'lane', lane, 'waitsFor', waits_for, 'notes', notes, 'task', task, 'redelivered', redelivered, 'inOrder', in_order))
    into claimed_keys, claimed from taken;
  end if;
  if cardinality(keys || claimed_keys) > 0 then
    perform line_up_backlog(q, keys || claimed_keys, backlog_lanes(known.counts), claimed_keys, at);
  end if;

  known.holders := (
    select coalesce(jsonb_object_agg(h.key, h.value), '{}') from jsonb_each(known.holders) h where (h.value ->> 'until')::float8 > at - 60000);
  if me is not null then
    known.holders := known.holders || jsonb_build_object(
      me, jsonb_build_object('until', at + (step #>> '{holder,leaseMs}')::float8, 'share', step #> '{holder,share}'));
  end if;
  insert into backlog_queues values (q, known.revision, known.changes + 1, known.state, known.holders, known.counts)
  on conflict (queue) do update set revision = excluded.revision, changes = excluded.changes, state = excluded.state,
    holders = excluded.holders, counts = excluded.counts;
  view := view_backlog(q, coalesce((step ->> 'want')::int, 0));
end $$;
