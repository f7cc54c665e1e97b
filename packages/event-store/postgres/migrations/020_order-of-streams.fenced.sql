-- The backlogs as backlog.ts describes them, with streams, a clock that never goes back, and generations.
--
-- An old snapshot, such as that of a dump, keeps the dead versions of all rows, and each scan of an index passes them. So the
-- indexes begin with the backlog's generation. Once the steps have passed more dead entries than a copy of the living rows would
-- cost, those rows move to the next generation, where no scan meets a dead one.
--
-- Plans are made once, perhaps while the tables are empty, when all indexes seem equally good. So each statement can use only
-- one index: the others begin with another column, or have a condition that the statement does not imply.
drop index backlog_lines_up, backlog_held, backlog_series, backlog_ages, backlog_failures, backlog_turns;
drop function line_up_backlog;

alter table backlog
  add generation bigint not null default 0,
  add stream text collate "C",
  add is_serial boolean not null default false,
  add is_behind boolean not null default false; -- The row is serial, and its stream has an earlier one.
alter table backlog add is_listed boolean not null generated always as (holder is null and (lane = 0 or not is_behind)) stored;

-- A line is listed in `lane`, which may be more urgent than the `row_lane` of its first row.
alter table backlog_lines add generation bigint not null default 0, add row_lane int,
  drop constraint backlog_lines_pkey, add primary key (key, generation, lane, queue);

-- A queue has one row, which is found by its highest generation. Its clock is `ahead_ms` ahead of the server's.
alter table backlog_queues
  add generation bigint not null default 0,
  add dead_entries bigint not null default 0,
  add ahead_ms float8 not null default 0,
  add changed_at float8 not null default 0,
  drop constraint backlog_queues_pkey, add primary key (queue, generation);

-- Release 0.9.0 named no stream in a reaction's command. Such a row gets the stream that rows.ts gives to such a message.
with old as (
  select id, queue, regexp_replace(task::text, '\\u(0000|d[89a-f][0-9a-f]{2})', '\\ufffd', 'gi')::json -> 'envelope' as envelope
  from backlog where id ~ '^[^.:]+\.on\.[^:]+:')
update backlog b set is_serial = not in_order, tie = tie - 2 ^ 52, stream = left(translate(encode(sha256(convert_to(
  split_part(b.id, ':', 1) || ' ' || (old.envelope ->> 'correlationid'), 'UTF8')), 'base64'), '+/', '-_'), 16)
from old where (b.id, b.queue) = (old.id, old.queue) and old.envelope ->> 'sequence' is not null;
update backlog b set is_behind = true
from (select id, queue, row_number() over (partition by queue, stream order by tie, id) as nth from backlog where stream is not null) s
where (b.id, b.queue) = (s.id, s.queue) and s.nth > 1 and b.is_serial;

create index backlog_lines_up on backlog (queue, generation, key, lane, place, tie) where is_listed;
create index backlog_held on backlog (queue, generation) where length(holder) > 0;
create index backlog_series on backlog (series, generation, queue) where series is not null;
create index backlog_streams on backlog (stream, generation, queue, tie, id) where stream is not null and tie > '-infinity';
create index backlog_behind on backlog (stream, generation, queue, lane) where is_behind;
create index backlog_ages on backlog (queue, generation, since, id) where since > 0;
create index backlog_failures on backlog (queue, generation, ((notes ->> 'failedAt')::float8)) where notes ->> 'failedAt' is not null;
create index backlog_turns on backlog_lines (queue, generation, lane, turn, key) where turn > 0;

-- Returns the word under which a row is counted.
create function backlog_word(waits_for text, is_behind boolean, lane int) returns text language sql immutable
return case when is_behind and lane > 0 then 'earlier' else waits_for end;

-- Returns the lane of a row that takes the priority of another lane, if that is more urgent.
create function hastened_lane(own int, other int) returns int language sql immutable
return least(own, other / 2 * 2 + own % 2);

-- Lists the lanes in which rows with these counts can have lines.
create or replace function backlog_lanes(counts jsonb) returns int[] language plpgsql immutable as $$
begin
  return array(
    with used as (select distinct split_part(name, ' ', 1)::int as lane from jsonb_object_keys(counts) name)
    select lane from used union select hastened_lane(own.lane, other.lane) from used own, used other where other.lane > 1);
end $$;

-- Returns the counts with these rows added, or with a negative sign, taken away.
create or replace function count_backlog(q text, counts jsonb, ids text[], sign int) returns jsonb language plpgsql stable as $$
begin
  return (
    select coalesce(jsonb_object_agg(name, total), '{}') from (
      select name, sum(n) as total from (
        select c.key as name, c.value::int as n from jsonb_each_text(counts) c
        union all
        select b.lane || ' ' || backlog_word(b.waits_for, b.is_behind, b.lane), sign from backlog b where b.id = any(ids) and b.queue = q
      ) parts group by name having sum(n) <> 0
    ) totals);
end $$;

-- Counts the entries that this session has lately read in the indexes of the backlogs, and that led to no living row.
create function count_dead_entries() returns bigint language plpgsql as $$
begin
  return (
    select sum(pg_stat_get_xact_tuples_returned(index) - pg_stat_get_xact_tuples_fetched(index))
    from unnest('{backlog_lines_up, backlog_held, backlog_series, backlog_streams, backlog_behind, backlog_turns,
      backlog_lines_pkey, backlog_queues_pkey}'::regclass[]) index);
end $$;

-- A stable function reads everything from one snapshot. A bitmap scan would never mark an entry as dead.
create or replace function view_backlog(q text, want int) returns jsonb language plpgsql stable set enable_bitmapscan = off as $$
declare
  known backlog_queues := (select b from backlog_queues b where b.queue = q order by b.generation desc limit 1);
  by_server float8 := backlog_now() + coalesce(known.ahead_ms, 0);
  at float8 := greatest(by_server, known.changed_at);
  lanes int[] := backlog_lanes(coalesce(known.counts, '{}'));
  held jsonb := (
    select coalesce(jsonb_agg(jsonb_build_object('id', id, 'key', key, 'lane', lane, 'holder', holder)), '[]')
    from backlog b where b.queue = q and b.generation = known.generation and length(b.holder) > 0);
begin
  return jsonb_build_object(
    'now', at, 'aheadMs', coalesce(known.ahead_ms, 0), 'isClockSetBack', by_server < at,
    'revision', coalesce(known.revision, 0), 'state', coalesce(known.state, '{}'),
    'size', (select coalesce(sum(value::int), 0) from jsonb_each_text(known.counts)),
    'holders', coalesce(known.holders, '{}'), 'held', held,
    'ready', (
      select coalesce(jsonb_agg(
        jsonb_build_object('id', r.id, 'key', l.key, 'lane', l.lane, 'dueAt', r.due_at, 'turn', l.turn)
        order by l.lane, l.turn, l.key, r.place, r.tie), '[]')
      from (
        select first.*, count(*) over (partition by first.lane) as lines from unnest(lanes) used(lane), lateral (
          select key, lane, row_lane, turn from backlog_lines
          where queue = q and generation = known.generation and lane = used.lane and turn > 0 and turn <= at and want > 0
          order by turn, key limit want + jsonb_array_length(held)) first
      ) l, lateral (
        select id, due_at, place, tie from backlog
        where queue = q and generation = known.generation and key = l.key and lane = l.row_lane and is_listed
        order by place, tie limit ceil(want::float8 / l.lines)) r
      where r.due_at <= at),
    'nextAt', (
      select min(next.turn) from unnest(lanes) used(lane), lateral (
        select turn from backlog_lines
        where queue = q and generation = known.generation and lane = used.lane and turn > 0 and turn > at
        order by turn limit 1) next));
end $$;

-- Lists the lines that these keys have now. A key that keeps its order has only the line of its first row, and the free one.
-- That line has the priority of the key's most urgent row.
create function line_up_keys(q text, g bigint, keys text[], lanes int[], claimed text[], at float8) returns void language plpgsql as $$
begin
  with known as materialized (
    select k.key, coalesce(l.held_until, 0) as held_until,
      case when k.key = any(claimed) then at else coalesce(l.claimed_at, 0) end as claimed_at
    from (select distinct unnest(keys) collate "C") k(key), lateral (
      select max(turn) filter (where lane = -1) as held_until, max(claimed_at) as claimed_at
      from backlog_lines where key = k.key and generation = g and queue = q) l
  ), heads as (
    select k.key, used.lane as row_lane, k.claimed_at,
      case when used.lane = 0 then h.due_at else greatest(h.due_at, k.held_until, k.claimed_at) end as turn,
      row_number() over by_place = 1 as is_first, first_value(h.in_order) over by_place as in_order,
      min(used.lane) filter (where used.lane > 1) over (partition by k.key) as most_urgent
    from known k, unnest(lanes) used(lane), lateral (
      select due_at, place, tie, in_order from backlog
      where queue = q and generation = g and key = k.key and lane = used.lane and is_listed order by place, tie limit 1) h
    window by_place as (partition by k.key order by h.place, h.tie)
  ), listed as materialized (
    select *, case when in_order then hastened_lane(row_lane, most_urgent) else row_lane end as lane
    from heads where row_lane = 0 or is_first or not in_order
  ), dropped as (
    delete from backlog_lines
    where key = any(keys) and generation = g and queue = q and lane >= 0 and (key, lane) not in (select key, lane from listed)
  )
  insert into backlog_lines as l (key, generation, lane, queue, row_lane, turn, claimed_at)
  select key, g, lane, q, row_lane, turn, claimed_at from listed
  on conflict (key, generation, lane, queue) do update
  set row_lane = excluded.row_lane, turn = excluded.turn, claimed_at = excluded.claimed_at
  where (l.row_lane, l.turn, l.claimed_at) is distinct from (excluded.row_lane, excluded.turn, excluded.claimed_at);
end $$;

-- Adds rows. A rank is moved between those of its neighbours in its stream, so that it never contradicts a position.
create function add_to_backlog(known backlog_queues, me text, added jsonb, tasks text[], at float8) returns void language plpgsql as $$
begin
  insert into backlog as b (id, queue, generation, key, lane, in_order, rank, tie, stream, is_serial, is_behind,
    due_at, since, sent_at, series, waits_for, holder, redelivered, notes, task)
  select a.id, known.queue, known.generation, a.key, a.lane, a."inOrder",
    case when a.stream is null then a.rank else least(max(greatest(a.rank, earlier.rank)) over in_stream, later.rank) end,
    coalesce(a.tie, known.changes + a.k / (cardinality(tasks) + 1.0)), a.stream, a."isSerial" is true,
    a."isSerial" is true and (earlier.rank is not null or row_number() over in_stream > 1),
    at + a."waitMs", at, a."sentAt", a.series, a."waitsFor", case when a."isHeld" then me end, a.redelivered, a.notes, tasks[a.k]::json
  from rows from (jsonb_to_recordset(added) as (
    id text, key text, lane int, "inOrder" boolean, rank float8, tie float8, stream text, "isSerial" boolean, "waitMs" float8,
    "sentAt" float8, series text, "waitsFor" text, "isHeld" boolean, redelivered boolean, notes json
  )) with ordinality a(id, key, lane, "inOrder", rank, tie, stream, "isSerial", "waitMs", "sentAt", series, "waitsFor", "isHeld", redelivered, notes, k)
  left join lateral (
    select rank from backlog s
    where s.stream = a.stream and s.generation = known.generation and s.queue = known.queue and s.tie > '-infinity' and (s.tie, s.id) < (a.tie, a.id)
    order by s.tie desc, s.id desc limit 1) earlier on true
  left join lateral (
    select rank from backlog s
    where s.stream = a.stream and s.generation = known.generation and s.queue = known.queue and s.tie > '-infinity' and (s.tie, s.id) > (a.tie, a.id)
    order by s.tie, s.id limit 1) later on true
  window in_stream as (partition by a.stream order by a.tie, a.id collate "C")
  on conflict (id, queue) do update set
    holder = coalesce(b.holder, excluded.holder),
    sent_at = least(b.sent_at, excluded.sent_at),
    task = case when excluded.sent_at <= b.sent_at then excluded.task else b.task end,
    redelivered = case when excluded.sent_at <= b.sent_at then excluded.redelivered else b.redelivered end,
    is_repeated = b.is_repeated or excluded.sent_at <= b.sent_at and b.holder is not null
  where excluded.sent_at <= b.sent_at or excluded.holder is not null;
end $$;

-- Lets the first row of each stream go on, with the priority of the most urgent row behind it. A serial row that has got an
-- earlier one among `added` goes behind. Returns the new counts, and the keys of the rows that have changed.
create function line_up_streams(q text, g bigint, streams text[], added text[], at float8, inout counts jsonb, out keys text[])
language plpgsql as $$
declare
  ids text[];
  lanes int[];
  are_behind boolean[];
begin
  select array_agg(id), array_agg(lane), array_agg(is_behind), array_agg(key) into ids, lanes, are_behind, keys from (
    select head.id, head.key, wanted.lane, false as is_behind
    from unnest(streams) touched(stream), lateral (
      select id, key, lane, is_behind, holder from backlog
      where stream = touched.stream and generation = g and queue = q and tie > '-infinity' order by tie, id limit 1
    ) head, lateral (
      select hastened_lane(head.lane, (
        select lane from backlog where stream = touched.stream and generation = g and queue = q and is_behind and lane > 1
        order by lane limit 1)) as lane offset 0
    ) wanted
    where head.is_behind or wanted.lane <> head.lane
    union all
    select passed.id, passed.key, passed.lane, true
    from backlog a, lateral (
      select id, key, lane, is_serial, is_behind from backlog s
      where s.stream = a.stream and s.generation = g and s.queue = q and s.tie > '-infinity' and (s.tie, s.id) > (a.tie, a.id)
      order by s.tie, s.id limit 1) passed
    where a.id = any(added) and a.queue = q and passed.is_serial and not passed.is_behind) changed;
  if ids is null then return; end if;
  counts := count_backlog(q, counts, ids, -1);
  update backlog b set lane = c.lane, is_behind = c.is_behind, due_at = case when b.is_behind then greatest(b.due_at, at) else b.due_at end
  from unnest(ids, lanes, are_behind) c(id, lane, is_behind) where b.id = any(ids) and b.id = c.id and b.queue = q;
  counts := count_backlog(q, counts, ids, 1);
end $$;

-- Moves a backlog to its next generation, if the dead entries that its steps have passed have cost more than that does. Some dead
-- entries are passed without an old snapshot too, so a step has an allowance. A long backlog stays, since its lock would be held for seconds.
create function renew_backlog(inout known backlog_queues, passed bigint, changed int) language plpgsql as $$
declare
  size bigint;
begin
  known.dead_entries := greatest(0, known.dead_entries + passed - 20 - 10 * changed);
  if known.dead_entries < 200 then return; end if;
  size := (select coalesce(sum(value::int), 0) from jsonb_each_text(known.counts));
  if known.dead_entries < 200 + 25 * size or size > 20000 then return; end if;
  update backlog set generation = generation + 1 where queue = known.queue and generation = known.generation and since > 0;
  update backlog_lines set generation = generation + 1 where queue = known.queue and generation = known.generation and turn > 0;
  update backlog_queues set generation = generation + 1 where queue = known.queue and generation = known.generation;
  known.generation := known.generation + 1;
  known.dead_entries := 0;
end $$;

-- Makes one step. `ids` names the rows of all its lists but the claim, and `tasks` has the messages of `add`. Without a holder,
-- `discard` deletes rows whoever holds them.
create or replace function step_backlog(q text, step jsonb, ids text[], tasks text[], out view jsonb, out claimed json)
language plpgsql set enable_bitmapscan = off as $$
declare
  me text := step #>> '{holder,id}';
  dead_before bigint := count_dead_entries();
  known backlog_queues;
  g bigint;
  at float8;
  keys text[];
  claimed_keys text[] := '{}';
  touched_series text[];
  streams text[];
  lined_up record;
  freed text[] := '{}';
begin
  perform pg_advisory_xact_lock(1650550635, hashtext(q));
  known := (select b from backlog_queues b where b.queue = q order by b.generation desc limit 1);
  if known.queue is null then insert into backlog_queues (queue) values (q) returning * into known; end if;
  g := known.generation;
  at := backlog_now() + known.ahead_ms;
  known.ahead_ms := known.ahead_ms + greatest(0, known.changed_at - at);
  at := greatest(at, known.changed_at);
  select array_agg(distinct series) filter (where series is not null), array_agg(distinct stream) filter (where stream is not null),
    coalesce(array_agg(distinct key), '{}')
  into touched_series, streams, keys from (
    select series, stream, key from backlog where id = any(ids) and queue = q
    union all select a ->> 'series', a ->> 'stream', a ->> 'key' from jsonb_array_elements(step -> 'add') a) touched;
  if touched_series is not null then
    select ids || array_agg(id), keys || array_agg(key) into ids, keys
    from backlog where series = any(touched_series) and generation = g and queue = q;
  end if;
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

  if step ? 'add' then perform add_to_backlog(known, me, step -> 'add', tasks, at); end if;
  if touched_series is not null then
    update backlog set series = null, lane = 0, due_at = at, waits_for = 'replaced'
    where queue = q and id = any(array(
      select id from (
        select id, holder, row_number() over (partition by series order by rank desc, tie desc) as age
        from backlog where series = any(touched_series) and generation = g and queue = q) members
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
    delete from backlog_lines where queue = q and generation = g and lane = -1 and turn > 0 and turn <= at;
    insert into backlog_lines as l (key, generation, lane, queue, turn)
    select h.key, g, -1, q, at + max(h."forMs") from jsonb_to_recordset(step -> 'hold') h(key text, "forMs" float8) group by h.key
    on conflict (key, generation, lane, queue) do update set turn = greatest(l.turn, excluded.turn);
    keys := keys || array(select h ->> 'key' from jsonb_array_elements(step -> 'hold') h);
  end if;
  if step ? 'lift' then
    with lifted as (delete from backlog_lines where queue = q and generation = g and lane = -1 and turn > 0 returning key),
    due as (
      update backlog set due_at = at
      where queue = q and generation = g and since > 0 and waits_for = step ->> 'lift' and due_at > at returning key)
    select keys || array(select key from lifted union select key from due) into keys;
  end if;
  if step ? 'state' then
    known.state := jsonb_strip_nulls(known.state || (step -> 'state'));
    known.revision := known.revision + 1;
  end if;
  known.counts := count_backlog(q, known.counts, ids, 1);
  if streams is not null then
    lined_up := line_up_streams(
      q, g, streams, array(select a ->> 'id' from jsonb_array_elements(step -> 'add') a where a ? 'stream'), at, known.counts);
    known.counts := lined_up.counts;
    keys := keys || lined_up.keys;
  end if;

  if (step #>> '{claim,revision}')::bigint = known.revision then
    known.state := jsonb_strip_nulls(known.state || coalesce(step #> '{claim,state}', '{}'));
    known.revision := known.revision + 1;
    with taken as (
      update backlog set holder = me
      where id = any(array(select jsonb_array_elements_text(step #> '{claim,ids}'))) and queue = q
        and coalesce(holder, '') = '' and due_at <= at and (lane = 0 or not is_behind)
      returning *)
    select coalesce(array_agg(key), '{}'), json_agg(json_build_object(
      'id', id, 'key', key, 'lane', lane, 'waitsFor', waits_for, 'notes', notes, 'task', task, 'redelivered', redelivered, 'inOrder', in_order,
      'holdsOthers', case when notes ->> 'failedAt' is null then false else
        exists (select from backlog s where s.stream = t.stream and s.generation = g and s.queue = q and s.is_behind)
        or in_order and exists (select from backlog k where k.queue = q and k.generation = g and k.key = t.key and k.is_listed and k.id <> t.id)
      end))
    into claimed_keys, claimed from taken t;
  end if;
  if cardinality(keys || claimed_keys) > 0 then
    perform line_up_keys(q, g, keys || claimed_keys, backlog_lanes(known.counts), claimed_keys, at);
  end if;

  known.holders := (
    select coalesce(jsonb_object_agg(h.key, h.value), '{}') from jsonb_each(known.holders) h where (h.value ->> 'until')::float8 > at - 60000);
  if me is not null then
    known.holders := known.holders || jsonb_build_object(
      me, jsonb_build_object('until', at + (step #>> '{holder,leaseMs}')::float8, 'share', step #> '{holder,share}'));
  end if;
  -- The view comes after this count, and passes about as many dead entries as the rest of the step.
  known := renew_backlog(known, 2 * (count_dead_entries() - dead_before), cardinality(ids) + cardinality(claimed_keys));
  update backlog_queues set revision = known.revision, changes = known.changes + 1, state = known.state, holders = known.holders,
    counts = known.counts, dead_entries = known.dead_entries, ahead_ms = known.ahead_ms, changed_at = at
  where queue = q and generation = known.generation;
  view := view_backlog(q, coalesce((step ->> 'want')::int, 0));
end $$;

update backlog_queues known set counts = count_backlog(queue, '{}', array(select id from backlog where queue = known.queue), 1);
select line_up_keys(queue, 0, array(select key from backlog where queue = known.queue), backlog_lanes(counts), '{}', backlog_now())
from backlog_queues known;
