-- Applies a batch of a view that appends. store/packs.ts describes the packs, which are rows without terms.
-- `p_cleared` has the terms whose entries go. `p_packs` has the new packs with U+001E between them, and `p_places` says where each belongs.
create function views.commit_entries(
  p_view text, p_version int, p_generation text, p_is_live boolean, p_positions json, p_streams json,
  p_cleared json, p_places json, p_packs text
) returns void language plpgsql as $$
begin
  perform views.commit_scoped(p_view, p_version, p_generation, p_is_live, p_positions, p_streams, '[]', '[]');

  if p_cleared is not null then
    with cleared as (
      select * from json_to_recordset(p_cleared) as c(scope text, term text, "from" text, "to" text)
    ), unindexed as (
      delete from views.terms where ctid = any (array(
        select t.ctid from cleared c, lateral (select ctid from views.terms where generation = c.scope and term = c.term offset 0) t))
      returning generation, key
    )
    delete from views.rows where ctid = any (array(
      select (select ctid from views.rows r where r.generation = u.generation and r.key = u.key) from unindexed u
      union all
      select r.ctid from cleared c,
        lateral (select ctid from views.rows where generation = c.scope and key > c."from" and key < c."to" offset 0) r));
  end if;

  -- A pack of 2 kB or more is compressed, and the default method would take longer than the rest of its insert.
  if octet_length(p_packs) > 2000 then
    begin
      set local default_toast_compression = lz4;
    exception when invalid_parameter_value then
      -- This server was built without lz4.
    end;
  end if;

  -- Of two commits that give a term the same number, the second is refused.
  insert into views.rows
  select p.scope, p."from" || lpad((coalesce(right(last.key, 10)::bigint, 0) + p.number)::text, 10, '0'), p.pack::json, '{}'
  from rows from (
    json_to_recordset(p_places) as (scope text, "from" text, "to" text, number int), unnest(string_to_array(p_packs, E'\x1e'))
  ) as p(scope, "from", "to", number, pack)
    left join lateral (
      select key from views.rows where generation = p.scope and key > p."from" and key < p."to" order by key desc limit 1
    ) last on true;
exception when unique_violation then
  raise exception 'the entries have changed' using errcode = '40001';
end $$;
