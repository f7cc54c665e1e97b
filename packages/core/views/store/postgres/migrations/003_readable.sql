-- Returns a row as jsonb. PostgreSQL has no text with NUL or half a surrogate pair, so each becomes U+FFFD: otherwise one
-- such row would fail every query.
create function views.to_document(p_row json) returns jsonb language sql immutable parallel safe as $$
  select case when strpos(p_row::text, '\u') = 0 then p_row::text
    else regexp_replace(replace(p_row::text, '\\', '\u005c'), '\\u(0000|d[89a-f][0-9a-f]{2})', '\\ufffd', 'g') end::jsonb
$$;

-- Makes p_schema.p_name show the live rows of one version of a view, for the tenant in the setting `tradewind.tenant`.
-- p_columns is a list of { name, expression }, or null to drop the SQL view. The comment notes what was asked for last.
-- p_first is the tenant that owns the rows without a tenant. If there is one, a reader who names no tenant gets no rows.
create function views.publish(p_schema text, p_name text, p_view text, p_version int, p_columns json, p_first text)
returns void language plpgsql set lock_timeout = '1s' as $$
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
end $$;
