-- The rows that a commit changes or deletes are written as sets too. Each lookup is a subquery, so no plan depends on statistics.
create type views.row_change as (scope text, key text, before text, after text, terms text[]);

-- Changes stored rows, if all of them are still as they were read.
create function views.change_rows(changes views.row_change[]) returns void language plpgsql as $$
declare
  locked int;
  has_deletions boolean;
begin
  select count(*), bool_or(c.after is null) into locked, has_deletions
  from (select * from unnest(changes) order by scope collate "C", key collate "C" offset 0) c,
    lateral (select from views.rows where generation = c.scope and key = c.key and data::text = c.before for update) r;
  if locked < cardinality(changes) then raise exception 'the row has changed' using errcode = '40001'; end if;

  -- A statement of its own: its snapshot must be younger than the locks.
  with stored as materialized (
    select c.scope, c.key, c.after, c.terms, r.terms as old_terms
    from unnest(changes) c, lateral (select terms from views.rows where generation = c.scope and key = c.key limit 1) r
  ), unindexed as (
    delete from views.terms where ctid = any (array(
      select (select ctid from views.terms t where t.generation = s.scope and t.term = old_term and t.key = s.key)
      from stored s, unnest(s.old_terms) old_term where old_term <> all (s.terms)))
  ), indexed as (
    insert into views.terms select s.scope, new_term, s.key from stored s, unnest(s.terms) new_term where new_term <> all (s.old_terms)
    on conflict do nothing
  )
  insert into views.rows select scope, key, after::json, terms from stored where after is not null
  on conflict (generation, key) do update set data = excluded.data, terms = excluded.terms;

  if has_deletions then
    delete from views.rows where ctid = any (array(
      select (select ctid from views.rows where generation = c.scope and key = c.key) from unnest(changes) c where c.after is null));
  end if;
end $$;

-- As in 005_commit-in-sets.sql, but with change_rows.
create or replace function views.commit_scoped(
  p_view text, p_version int, p_generation text, p_is_live boolean, p_positions json, p_streams json, p_rows json,
  p_totals json
) returns void language plpgsql as $$
declare
  change record;
  has_moved boolean;
  rows_left bigint;
  new_rows views.row_change[];
  stored_rows views.row_change[];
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

  select array_agg(r) filter (where r.before is null), array_agg(r) filter (where r.before is not null) into new_rows, stored_rows
  from json_populate_recordset(null::views.row_change, p_rows) r;
  if new_rows is not null then
    with written as (
      insert into views.rows select scope, key, after::json, terms from unnest(new_rows)
      order by scope collate "C", key collate "C" on conflict do nothing returning generation, key, terms
    ), indexed as (
      insert into views.terms select generation, unnest(terms), key from written on conflict do nothing
    )
    select count(*) < cardinality(new_rows) into has_moved from written;
    if has_moved then raise exception 'the row has changed' using errcode = '40001'; end if;
  end if;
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
