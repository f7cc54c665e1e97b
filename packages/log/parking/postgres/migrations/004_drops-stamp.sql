-- The stamp changes when a record of the group is dropped, or a dropped one gets another place. It is random, since a restored
-- database would repeat a counter. A trigger sets it, so that the statements of earlier releases do too.
create function parking.stamp_drops() returns trigger language plpgsql as $$
begin
  insert into parking.groups (group_name) values (new.group_name)
    on conflict (group_name) do update set drops_stamp = gen_random_uuid();
  return null;
end $$;

create trigger stamp_drops after update on parking.records
  for each row when (new.state = 'dropped') execute function parking.stamp_drops();

alter table parking.groups add column drops_stamp uuid not null default gen_random_uuid();
