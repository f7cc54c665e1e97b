-- The events that have found no row, and those that were applied to the row while such an event waited. `until` is in epoch milliseconds.
create table views.kept (
  generation text collate "C" not null,
  key text collate "C" not null,
  number bigint not null,
  until bigint not null,
  waits boolean not null,
  event json not null,
  primary key (generation, key, number)
);

create index kept_by_age on views.kept (until, number);

create type views.kept_change as (
  scope text, key text, number bigint, until bigint, "dropFrom" bigint, "isRowless" boolean
);

-- Applies a batch as commit_scoped does, and changes the kept events if those of each key still end where the writer has seen.
create function views.commit_keeping(
  p_view text, p_version int, p_generation text, p_is_live boolean, p_positions json, p_streams json, p_rows json,
  p_totals json, p_kept json, p_added json
) returns void language plpgsql as $$
declare
  changes views.kept_change[];
begin
  -- No index sets a new row against an event that has found none, so commits that keep events take turns with all others.
  if p_kept is null then
    perform pg_advisory_xact_lock_shared('views.kept'::regclass::oid::int, hashtext(p_generation));
  else
    perform pg_advisory_xact_lock('views.kept'::regclass::oid::int, hashtext(p_generation));
    changes := array(select c from json_populate_recordset(null::views.kept_change, p_kept) c);
  end if;
  perform views.commit_scoped(p_view, p_version, p_generation, p_is_live, p_positions, p_streams, p_rows, p_totals);

  perform from views.kept where generation >= p_generation and generation < p_generation || '0' limit 1;
  if found then
    perform from (select scope, key from json_to_recordset(p_rows) as r(scope text, key text) except select scope, key from unnest(changes)) r,
      lateral (select from views.kept where generation = r.scope and key = r.key limit 1) k
    limit 1;
    if found then raise exception 'events are kept for the row' using errcode = '40001'; end if;
  end if;
  if p_kept is null then return; end if;

  perform from unnest(changes) c
    left join lateral (select number, until from views.kept where generation = c.scope and key = c.key order by number desc limit 1) head on true
    left join lateral (select true as is_there from views.rows where generation = c.scope and key = c.key limit 1) r on true
  where (head.number, head.until) is distinct from (c.number, c.until) or c."isRowless" and r.is_there
  limit 1;
  if found then raise exception 'the kept events have changed' using errcode = '40001'; end if;

  delete from views.kept where ctid = any (array(
    select k.ctid from unnest(changes) c,
      lateral (select ctid from views.kept where generation = c.scope and key = c.key and number >= c."dropFrom" offset 0) k));
  insert into views.kept select scope, key, number, until, waits, event::json
  from json_to_recordset(p_added) as a(scope text, key text, number bigint, until bigint, waits boolean, event text);
end $$;
