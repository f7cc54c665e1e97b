create schema views;

create table views.catalogues (
  view text not null,
  version int not null,
  revision int not null,
  live text collate "C",
  writable text[] not null,
  notes json not null,
  primary key (view, version)
);

create table views.positions (
  generation text collate "C" not null,
  topic text collate "C" not null,
  partition int not null,
  next bigint not null,
  primary key (generation, topic, partition)
);

create table views.streams (
  generation text collate "C" not null,
  stream text collate "C" not null,
  version bigint not null,
  primary key (generation, stream)
) with (fillfactor = 90);

-- The type json keeps the text as it is, and unlike jsonb it takes every string.
create table views.rows (
  generation text collate "C" not null,
  key text collate "C" not null,
  data json not null,
  terms text[] not null,
  primary key (generation, key)
) with (fillfactor = 90);

-- The index of the declared fields. Being a table, it needs no DDL when a view is added or changed.
create table views.terms (
  generation text collate "C" not null,
  term text collate "C" not null,
  key text collate "C" not null,
  primary key (generation, term, key)
);

-- Changes one row if it is still as it was read.
create function views.change_row(p_generation text, p_key text, p_before text, p_after text, p_terms text[])
returns void language plpgsql as $$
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
end $$;

-- Applies a batch. Locks are taken in one order (catalogue, positions, streams, rows by key), so commits cannot deadlock.
-- The lock on the catalogue makes a change of `writable` wait for the commits that are under way.
create function views.commit_batch(
  p_view text, p_version int, p_generation text, p_is_live boolean, p_positions json, p_streams json, p_rows json
) returns void language plpgsql as $$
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
end $$;
