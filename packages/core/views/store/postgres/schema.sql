-- What the files in migrations/ make of an empty database. `make docs` writes this file, and no process runs it.
-- To change the schema, add a migration. The migrations also have the comments on tables and functions.

-- Schemas

CREATE SCHEMA views;

-- Types

CREATE TYPE views.kept_change AS (
  scope text,
  key text,
  number bigint,
  until bigint,
  "dropFrom" bigint,
  "isRowless" boolean
);

CREATE TYPE views.row_change AS (
  scope text,
  key text,
  before text,
  after text,
  terms text[]
);

CREATE TYPE views.stream_change AS (
  key text,
  before bigint,
  after bigint
);

-- Tables

CREATE TABLE views.catalogues (
  view text NOT NULL,
  version integer NOT NULL,
  revision integer NOT NULL,
  live text COLLATE "C",
  writable text[] NOT NULL,
  notes json NOT NULL,
  CONSTRAINT catalogues_pkey PRIMARY KEY (view, version)
);

CREATE TABLE views.kept (
  generation text COLLATE "C" NOT NULL,
  key text COLLATE "C" NOT NULL,
  number bigint NOT NULL,
  until bigint NOT NULL,
  waits boolean NOT NULL,
  event json NOT NULL,
  CONSTRAINT kept_pkey PRIMARY KEY (generation, key, number)
);
CREATE INDEX kept_by_age ON views.kept USING btree (until, number);

CREATE TABLE views.positions (
  generation text COLLATE "C" NOT NULL,
  topic text COLLATE "C" NOT NULL,
  partition integer NOT NULL,
  next bigint NOT NULL,
  CONSTRAINT positions_pkey PRIMARY KEY (generation, topic, partition)
);

CREATE TABLE views.rows (
  generation text COLLATE "C" NOT NULL,
  key text COLLATE "C" NOT NULL,
  data json NOT NULL,
  terms text[] NOT NULL,
  CONSTRAINT rows_pkey PRIMARY KEY (generation, key)
) WITH (fillfactor=90);

CREATE TABLE views.streams (
  generation text COLLATE "C" NOT NULL,
  stream text COLLATE "C" NOT NULL,
  version bigint NOT NULL,
  CONSTRAINT streams_pkey PRIMARY KEY (generation, stream)
) WITH (fillfactor=90);

CREATE TABLE views.terms (
  generation text COLLATE "C" NOT NULL,
  term text COLLATE "C" NOT NULL,
  key text COLLATE "C" NOT NULL,
  CONSTRAINT terms_pkey PRIMARY KEY (generation, term, key)
);

CREATE TABLE views.totals (
  generation text COLLATE "C" NOT NULL,
  term text COLLATE "C" NOT NULL,
  fields json NOT NULL,
  count bigint NOT NULL,
  sums numeric[] NOT NULL,
  CONSTRAINT totals_pkey PRIMARY KEY (generation, term)
) WITH (fillfactor=70);

-- Functions

CREATE OR REPLACE FUNCTION public.tradewind_fence()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
    begin
      if 17 <= coalesce(nullif(current_setting('tradewind.format', true), '')::int, 0) then return null; end if;
      if current_setting('application_name') in ('psql', 'pg_restore') then return null; end if;
      raise exception 'this database has the format 17, to which an earlier release of Tradewind cannot write' using errcode = 'TW020',
        hint = 'Run the later release, or restore a backup. To write by hand, first run: set tradewind.format = 17';
    end $function$;

CREATE OR REPLACE FUNCTION views.add_rows(changes views.row_change[])
 RETURNS void
 LANGUAGE plpgsql
AS $function$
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
end $function$;

CREATE OR REPLACE FUNCTION views.change_row(p_generation text, p_key text, p_before text, p_after text, p_terms text[])
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  old_terms text[] := '{}';
  each_term text;
begin
  if p_before is null then
    insert into views.rows values (p_generation, p_key, p_after::json, p_terms) on conflict do nothing;
  else
    select terms into old_terms from views.rows
    where generation = p_generation and key = p_key and data::text = p_before for update;
  end if;
  if not found then raise exception 'the row has changed' using errcode = '40001'; end if;

  if p_after is null then
    delete from views.rows where generation = p_generation and key = p_key;
  elsif p_before is not null then
    update views.rows set data = p_after::json, terms = p_terms where generation = p_generation and key = p_key;
  end if;
  foreach each_term in array old_terms loop
    continue when each_term = any (p_terms);
    delete from views.terms where generation = p_generation and term = each_term and key = p_key;
  end loop;
  foreach each_term in array p_terms loop
    continue when each_term = any (old_terms);
    insert into views.terms values (p_generation, each_term, p_key) on conflict do nothing;
  end loop;
end $function$;

CREATE OR REPLACE FUNCTION views.change_rows(changes views.row_change[])
 RETURNS void
 LANGUAGE plpgsql
AS $function$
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
end $function$;

CREATE OR REPLACE FUNCTION views.commit_batch(p_view text, p_version integer, p_generation text, p_is_live boolean, p_positions json, p_streams json, p_rows json)
 RETURNS void
 LANGUAGE plpgsql
AS $function$
declare
  change record;
begin
  perform from views.catalogues
  where view = p_view and version = p_version and p_generation = any (writable)
    and (live is not distinct from p_generation) = p_is_live
  for share;
  if not found then raise exception 'the generation is closed' using errcode = 'TW001'; end if;

  for change in
    select * from json_to_recordset(p_positions) as p(topic text, partition int, "from" bigint, next bigint) order by 1, 2
  loop
    if change."from" = 0 then
      insert into views.positions as p values (p_generation, change.topic, change.partition, change.next)
      on conflict (generation, topic, partition) do update set next = excluded.next where p.next = 0;
    else
      update views.positions set next = change.next
      where generation = p_generation and topic = change.topic and partition = change.partition and next = change."from";
    end if;
    if not found then raise exception 'the position has moved' using errcode = 'TW002'; end if;
  end loop;

  for change in select * from json_to_recordset(p_streams) as s(key text, before bigint, after bigint) order by 1 loop
    if change.before = 0 then
      insert into views.streams values (p_generation, change.key, change.after) on conflict do nothing;
    else
      update views.streams set version = change.after
      where generation = p_generation and stream = change.key and version = change.before;
    end if;
    if not found then raise exception 'the stream has moved' using errcode = '40001'; end if;
  end loop;

  for change in select * from json_to_recordset(p_rows) as r(key text, before text, after text, terms text[]) order by 1 loop
    perform views.change_row(p_generation, change.key, change.before, change.after, change.terms);
  end loop;
end $function$;

CREATE OR REPLACE FUNCTION views.commit_entries(p_view text, p_version integer, p_generation text, p_is_live boolean, p_positions json, p_streams json, p_cleared json, p_places json, p_packs text)
 RETURNS void
 LANGUAGE plpgsql
AS $function$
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
end $function$;

CREATE OR REPLACE FUNCTION views.commit_keeping(p_view text, p_version integer, p_generation text, p_is_live boolean, p_positions json, p_streams json, p_rows json, p_totals json, p_kept json, p_added json)
 RETURNS void
 LANGUAGE plpgsql
AS $function$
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
end $function$;

CREATE OR REPLACE FUNCTION views.commit_scoped(p_view text, p_version integer, p_generation text, p_is_live boolean, p_positions json, p_streams json, p_rows json, p_totals json)
 RETURNS void
 LANGUAGE plpgsql
AS $function$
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
end $function$;

CREATE OR REPLACE FUNCTION views.forget_stream()
 RETURNS trigger
 LANGUAGE plpgsql
AS $function$
begin
  delete from views.streams where generation = new.generation and stream = new.stream;
  return null;
end $function$;

CREATE OR REPLACE FUNCTION views.move_streams(p_generation text, changes views.stream_change[])
 RETURNS void
 LANGUAGE plpgsql
AS $function$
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
end $function$;

CREATE OR REPLACE FUNCTION views.publish(p_schema text, p_name text, p_view text, p_version integer, p_columns json, p_first text)
 RETURNS void
 LANGUAGE plpgsql
 SET lock_timeout TO '1s'
AS $function$
declare
  target text := format('%I.%I', p_schema, p_name);
  note text := format('Version %s of the view %s (%s)', p_version, p_view, md5(concat(p_columns, p_first)));
  definition text;
  grants text[];
  each_grant text;
begin
  if obj_description(to_regclass(target), 'pg_class') = note and p_columns is not null then return; end if;
  perform pg_advisory_xact_lock(hashtext('tradewind ' || p_schema));
  if p_columns is null then
    execute format('drop view if exists %s', target);
    return;
  end if;
  if to_regnamespace(quote_ident(p_schema)) is null then execute format('create schema %I', p_schema); end if;

  -- Columns that exist keep their places, so that a new field needs no drop.
  select format($view$
      view %s with (security_barrier) as select r.key as _key %s
      from views.rows r, lateral (select views.to_document(r.data) offset 0) as parsed(document)
      where r.generation = (
        select live || case tenant when %L then '' when '' then null else '/' || tenant end
        from views.catalogues, coalesce(current_setting('tradewind.tenant', true), '') as tenant where view = %L and version = %s
      )$view$,
      target, string_agg(format(', %s as %I', c.expression, c.name), '' order by a.attnum, c.place),
      coalesce(p_first, ''), p_view, p_version)
  into definition
  from rows from (json_to_recordset(p_columns) as (name text, expression text)) with ordinality as c(name, expression, place)
    left join pg_attribute a on a.attrelid = to_regclass(target) and a.attname = c.name;

  begin
    execute 'create or replace ' || definition;
  exception when invalid_table_definition then
    select array_agg(format('grant select on %s to %s', target, case g.grantee when 0 then 'public' else g.grantee::regrole::text end))
    into grants
    from pg_class, aclexplode(relacl) as g where oid = to_regclass(target) and g.privilege_type = 'SELECT';
    execute format('drop view %s', target);
    execute 'create ' || definition;
    foreach each_grant in array coalesce(grants, '{}') loop execute each_grant; end loop;
  end;
  execute format('comment on view %s is %L', target, note);
end $function$;

CREATE OR REPLACE FUNCTION views.to_document(p_row json)
 RETURNS jsonb
 LANGUAGE sql
 IMMUTABLE PARALLEL SAFE
AS $function$
  select case when strpos(p_row::text, '\u') = 0 then p_row::text
    else regexp_replace(replace(p_row::text, '\\', '\u005c'), '\\u(0000|d[89a-f][0-9a-f]{2})', '\\ufffd', 'g') end::jsonb
$function$;

-- Triggers

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON views.catalogues FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON views.kept FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON views.positions FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON views.rows FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER forget_stream AFTER UPDATE ON views.streams FOR EACH ROW WHEN (new.version = 0) EXECUTE FUNCTION views.forget_stream();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON views.streams FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON views.terms FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();

CREATE TRIGGER tradewind_fence BEFORE INSERT OR DELETE OR UPDATE OR TRUNCATE ON views.totals FOR EACH STATEMENT EXECUTE FUNCTION tradewind_fence();
