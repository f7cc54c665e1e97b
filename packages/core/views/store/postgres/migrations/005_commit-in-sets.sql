-- A statement costs more than the row that it writes, and calls the fence's trigger. So a commit has one statement for its
-- positions, one for its streams, and one for its new rows. No statement joins a table, so no plan depends on statistics.
-- Locks are taken in one order (catalogue, positions, streams, new rows, stored rows, totals), so commits cannot deadlock.
-- The lock on the catalogue makes a change of `writable` wait for the commits that are under way.
create or replace function views.commit_scoped(
  p_view text, p_version int, p_generation text, p_is_live boolean, p_positions json, p_streams json, p_rows json,
  p_totals json
) returns void language plpgsql as $$
declare
  change record;
  has_moved boolean;
  rows_left bigint;
begin
  perform from views.catalogues
  where view = p_view and version = p_version and p_generation = any (writable)
    and (live is not distinct from p_generation) = p_is_live
  for share;
  if not found then raise exception 'the generation is closed' using errcode = 'TW001'; end if;

  -- Each counter is moved by a difference. It arrives at the wanted value only if it was where the writer has seen it.
  with wanted as (
    select * from json_to_recordset(p_positions) as p(topic text, partition int, "from" bigint, next bigint)
  ), written as (
    insert into views.positions as p select p_generation, topic, partition, next - "from" from wanted order by 2, 3
    on conflict (generation, topic, partition) do update set next = p.next + excluded.next
    returning topic, partition, next
  )
  select true into has_moved from (select topic, partition, next from wanted except table written) as moved;
  if has_moved then raise exception 'the position has moved' using errcode = 'TW002'; end if;

  with wanted as (
    select * from json_to_recordset(p_streams) as s(key text, before bigint, after bigint)
  ), written as (
    insert into views.streams as s select p_generation, key, after - before from wanted order by key collate "C"
    on conflict (generation, stream) do update set version = s.version + excluded.version
    returning stream, version
  )
  select true into has_moved from (select key, after from wanted except table written) as moved;
  if has_moved then raise exception 'the stream has moved' using errcode = '40001'; end if;

  -- This inserts the new rows, and lists the others. It lists the new rows too if one of them exists.
  for change in
    with wanted as (
      select * from json_to_recordset(p_rows) as r(scope text, key text, before text, after text, terms text[])
    ), written as (
      insert into views.rows select scope, key, after::json, terms from wanted where before is null
      order by scope collate "C", key collate "C" on conflict do nothing returning generation, key, terms
    ), indexed as (
      insert into views.terms select generation, unnest(terms), key from written on conflict do nothing
    )
    select * from wanted
    where before is not null or (select count(*) from written) < (select count(*) from wanted where before is null)
    order by 1, 2
  loop
    if change.before is null then raise exception 'the row has changed' using errcode = '40001'; end if;
    perform views.change_row(change.scope, change.key, change.before, change.after, change.terms);
  end loop;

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
