-- Whether what ends at `until` stands. What ends later than one that begins now was given by a clock that was ahead: it would hold for hours.
create function log.lasts(until timestamptz, ttl_ms int) returns boolean language sql volatile as $$
  select until > clock_timestamp() and until <= clock_timestamp() + ttl_ms * interval '1 millisecond'
$$;

-- As before, but for such leases. The member lives for `ttl_ms` more, and so do its leases. Returns members and leases of the group as JSON.
create or replace function log.beat(in_group text, in_member text, in_topics int[], ttl_ms int) returns json language plpgsql as $$
declare
  until timestamptz := clock_timestamp() + ttl_ms * interval '1 millisecond';
begin
  insert into log.members values (in_group, in_member, in_topics, until)
    on conflict (group_name, member_id) do update set topics = excluded.topics, expires_at = excluded.expires_at;
  delete from log.members where (group_name, member_id) in (
    select group_name, member_id from log.members
      where group_name = in_group and not log.lasts(expires_at, ttl_ms) for update skip locked);
  with mine as materialized (
    select partition_id from log.leases where group_name = in_group and holder = in_member order by partition_id for update)
  update log.leases l set expires_at = until from mine where l.group_name = in_group and l.partition_id = mine.partition_id;
  return json_build_object(
    'members', (select coalesce(json_agg(json_build_array(member_id, topics)), '[]') from log.members
      where group_name = in_group and log.lasts(expires_at, ttl_ms)),
    'claims', (select coalesce(json_agg(json_build_array(partition_id, epoch, case when log.lasts(expires_at, ttl_ms) then holder end) order by partition_id), '[]')
      from log.leases where group_name = in_group));
end $$;
