-- The rows, terms and totals of a tenant have GENERATION/TENANT in the column `generation`. A process of an earlier
-- release therefore reads none of them, and goes on calling `commit_batch`, which stays as it is.

-- The number of rows and the sums of each group. `term` orders the groups, and `fields` has the values that form one.
create table views.totals (
  generation text collate "C" not null,
  term text collate "C" not null,
  fields json not null,
  count bigint not null,
  sums numeric[] not null,
  primary key (generation, term)
) with (fillfactor = 70);

-- Applies a batch whose rows and totals may belong to tenants. Totals are locked last, and in one order.
create function views.commit_scoped(
  p_view text, p_version int, p_generation text, p_is_live boolean, p_positions json, p_streams json, p_rows json,
  p_totals json
) returns void language plpgsql as $$
declare
  change record;
  rows_left bigint;
begin
  perform views.commit_batch(p_view, p_version, p_generation, p_is_live, p_positions, p_streams, '[]');

  for change in
    select * from json_to_recordset(p_rows) as r(scope text, key text, before text, after text, terms text[]) order by 1, 2
  loop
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
