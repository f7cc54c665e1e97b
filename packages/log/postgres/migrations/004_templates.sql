-- Half of a message is the same in all messages of its type. That half is stored once, as a template for `format`.
create table log.templates (
  template_id int generated always as identity primary key,
  template    text collate "C" not null unique
);

-- Without a template, the body is the whole message. With one, it is the message's key and its other values, each followed by
-- U+0001. In those values U+0002 stands for the key.
alter table log.records rename to entries;
alter table log.entries rename column message to body;
alter table log.entries add column template_id int;

-- The whole messages. Earlier releases read, publish and delete through this view as they did in the table.
create view log.records as
  select partition_id, record_offset, taken_at,
    case when template_id is null then body else format(
      (select t.template collate "default" from log.templates t where t.template_id = e.template_id),
      variadic string_to_array(replace(body, E'\x02', split_part(body, E'\x01', 1)), E'\x01')
    ) end as message
  from log.entries e;

create rule publish as on insert to log.records do instead
  insert into log.entries (partition_id, record_offset, taken_at, body)
  values (new.partition_id, new.record_offset, new.taken_at, new.message);

-- As `log.publish`, for bodies with their templates. It also returns the time that the records were given.
create function log.append(
  ids int[], counts int[], bodies text, templates int[], slots int[], places int[], out firsts bigint[], out now_ms bigint
) language plpgsql as $$
declare
  given bigint;
begin
  firsts := '{}';
  for n in 1 .. cardinality(ids) loop
    update log.partitions set next_offset = next_offset + counts[n]
      where partition_id = ids[n] returning next_offset - counts[n] into strict given;
    firsts := firsts || given;
  end loop;
  now_ms := floor(extract(epoch from clock_timestamp()) * 1000);
  insert into log.entries (partition_id, record_offset, taken_at, body, template_id)
    select ids[slot], firsts[slot] + place, now_ms, body, template_id
    from unnest(string_to_array(bodies, E'\n'), templates, slots, places) as entry (body, template_id, slot, place);
end $$;
