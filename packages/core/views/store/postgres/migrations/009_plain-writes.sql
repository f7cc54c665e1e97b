-- As in 006_change-in-sets.sql, but with plain inserts and updates. An insert that expects a conflict probes the index twice, and
-- writes a further record to the WAL. Each lookup is a subquery, so no plan depends on statistics.
create type views.stream_change as (key text, before bigint, after bigint);

-- Moves the versions of streams, if all of them are still where the writer has seen them.
create function views.move_streams(p_generation text, changes views.stream_change[]) returns void language plpgsql as $$
declare
  added int;
  moved int := 0;
begin
  begin
    insert into views.streams select p_generation, key, after from unnest(changes) where before = 0 order by key collate "C";
    get diagnostics added = row_count;
  exception when unique_violation then
    -- A read model that a view has replaced may have left a stream at version 0.
    insert into views.streams as s select p_generation, key, after from unnest(changes) where before = 0 order by key collate "C"
    on conflict (generation, stream) do update set version = excluded.version where s.version = 0;
    get diagnostics added = row_count;
  end;
  if added < cardinality(changes) then
    update views.streams s set version = c.after
    from (
      select before, after, (select ctid from views.streams where generation = p_generation and stream = key) as place
      from unnest(changes) where before > 0 order by key collate "C" offset 0
    ) c
    where s.ctid = c.place and s.version = c.before;
    get diagnostics moved = row_count;
  end if;
  if added + moved < cardinality(changes) then raise exception 'the stream has moved' using errcode = '40001'; end if;
end $$;

-- Inserts rows, if none of them exists.
create function views.add_rows(changes views.row_change[]) returns void language plpgsql as $$
begin
  insert into views.rows select scope, key, after::json, terms from unnest(changes) order by scope collate "C", key collate "C";
  begin
    insert into views.terms select scope, unnest(terms), key from unnest(changes);
  exception when unique_violation then
    -- A row that somebody has deleted by hand has left its terms behind.
    insert into views.terms select scope, unnest(terms), key from unnest(changes) on conflict do nothing;
  end;
exception when unique_violation then
  raise exception 'the row has changed' using errcode = '40001';
end $$;

create or replace function views.commit_scoped(
  p_view text, p_version int, p_generation text, p_is_live boolean, p_positions json, p_streams json, p_rows json,
  p_totals json
) returns void language plpgsql as $$
declare
  change record;
  has_moved boolean;
  rows_left bigint;
  streams views.stream_change[] := array(select s from json_populate_recordset(null::views.stream_change, p_streams) s);
  new_rows views.row_change[];
  stored_rows views.row_change[];
begin
  perform from views.catalogues
  where view = p_view and version = p_version and p_generation = any (writable)
    and (live is not distinct from p_generation) = p_is_live
  for share;
  if not found then raise exception 'the generation is closed' using errcode = 'TW001'; end if;

  -- Each position is moved by a difference. It arrives at the wanted value only if it was where the writer has seen it.
  with wanted as (
    select * from json_to_recordset(p_positions) as p(topic text, partition int, "from" bigint, next bigint)
  ), written as (
    insert into views.positions as p select p_generation, topic, partition, next - "from" from wanted order by 2, 3
    on conflict (generation, topic, partition) do update set next = p.next + excluded.next
    returning topic, partition, next
  )
  select true into has_moved from (select topic, partition, next from wanted except table written) as moved;
  if has_moved then raise exception 'the position has moved' using errcode = 'TW002'; end if;

  if cardinality(streams) > 0 then perform views.move_streams(p_generation, streams); end if;

  select array_agg(r) filter (where r.before is null), array_agg(r) filter (where r.before is not null) into new_rows, stored_rows
  from json_populate_recordset(null::views.row_change, p_rows) r;
  if new_rows is not null then perform views.add_rows(new_rows); end if;
  if stored_rows is not null then perform views.change_rows(stored_rows); end if;

  for change in
    select * from json_to_recordset(p_totals) as t(scope text, key text, fields text, count bigint, sums numeric[])
    order by 1, 2
  loop
    insert into views.totals as t values (change.scope, change.key, change.fields::json, change.count, change.sums)
    on conflict (generation, term) do update set
      count = t.count + excluded.count,
      sums = array(select a + b from unnest(t.sums, excluded.sums) with ordinality as each_sum(a, b, place) order by place)
    returning t.count into rows_left;
    if rows_left = 0 then
      delete from views.totals where generation = change.scope and term = change.key;
    end if;
  end loop;
end $$;
