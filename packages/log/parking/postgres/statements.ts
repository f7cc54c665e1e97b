import { WAITS_BEHIND } from '../port.ts';

/** A statement that each connection prepares once. */
export interface ParkingStatement {
  name: string;
  text: string;
}

/** The columns of a parked record. Offsets and times are 64-bit integers, which a number represents exactly. */
const RECORD = `r.record_id::text as id, r.key, r.topic, r.partition, r.record_offset::float8 as offset, r.taken_at::float8 as "takenAt", r.envelope,
  r.state, r.code, r.reason, r.attempts, r.first_at::float8 as "firstAt", r.last_at::float8 as "lastAt",
  r.dropped_at::float8 as "droppedAt", r.dropped_by as "droppedBy", r.dropped_because as "droppedBecause"`;

const PLACE = `json_build_object('topic', topic, 'partition', partition, 'offset', record_offset)`;

/** The stamp also changes each minute, so that a process forgets the dropped records that were deleted. */
const DROPS_STAMP = `(select drops_stamp::text || date_trunc('minute', now()) from parking.groups where group_name = $1)`;

/** The column `dropped` is null if the caller has those records already, under the stamp `$2`. */
export const STANDING: ParkingStatement = {
  name: 'parking-standing',
  text: `
  select
    (select coalesce(json_agg(key), '[]') from parking.keys where group_name = $1) as keys,
    ${DROPS_STAMP} as stamp,
    case when ${DROPS_STAMP} = $2 then null else
      (select coalesce(json_agg(${PLACE}), '[]') from parking.records where group_name = $1 and state = 'dropped') end as dropped,
    (select count(*)::int from parking.records where group_name = $1 and state = 'parked') as records,
    exists (select 1 from parking.keys where group_name = $1 and wanted) as wanted,
    coalesce((select departed::float8 from parking.groups where group_name = $1), 0) as departed,
    coalesce((select reads from parking.groups where group_name = $1), '{}') as reads,
    (select coalesce(json_agg(oldest), '[]') from parking.keys k cross join lateral (
      select record_id::text as id, key, code, topic, partition, record_offset as offset from parking.records
      where group_name = $1 and key = k.key and state = 'parked' order by record_id limit 1
    ) as oldest where k.group_name = $1 and not k.wanted and oldest.code <> '${WAITS_BEHIND}') as failed`,
};

export const CHANGE_READS: ParkingStatement = {
  name: 'parking-change-reads',
  text: `
  insert into parking.groups as g (group_name, reads) values ($1, $2)
  on conflict (group_name) do update set reads = array(select unnest(g.reads || $2::text[]) except select unnest($3::text[]))`,
};

export const PARK: ParkingStatement = {
  name: 'parking-park',
  text: 'select parking.park($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13) as fate',
};

export const REDRIVE: ParkingStatement = {
  name: 'parking-redrive',
  text: `
  with wanted as (
    update parking.keys set wanted = true, redriven_by = $3 where group_name = $1 and ($2::text is null or key = $2) returning key
  )
  select count(*)::int as records from parking.records r join wanted using (key) where r.group_name = $1 and r.state = 'parked'`,
};

export const CLAIM: ParkingStatement = {
  name: 'parking-claim',
  text: `
  with free as (
    select key from parking.keys
    where group_name = $1 and wanted and (holder is null or holder = $2 or held_until not between clock_timestamp() and clock_timestamp() + $3::int * interval '1 millisecond')
    order by key limit $4 for update skip locked
  ), claimed as (
    update parking.keys k set holder = $2, held_until = clock_timestamp() + $3::int * interval '1 millisecond'
    from free where k.group_name = $1 and k.key = free.key returning k.key, k.redriven_by
  )
  select ${RECORD}, claimed.redriven_by as "redrivenBy" from claimed cross join lateral (
    select * from parking.records p where p.group_name = $1 and p.key = claimed.key and p.state = 'parked' order by p.record_id limit 1
  ) as r`,
};

export const LEAVE: ParkingStatement = { name: 'parking-leave', text: 'select parking.leave($1, $2)' };

export const FAIL: ParkingStatement = {
  name: 'parking-fail',
  text: `
  with failed as (
    update parking.records set code = $3, reason = $4, first_at = case attempts when 0 then $6 else first_at end, attempts = $5, last_at = $7
    where group_name = $1 and record_id = $2 and state = 'parked' returning key
  )
  update parking.keys k set wanted = false, redriven_by = null, holder = null, held_until = null from failed where k.group_name = $1 and k.key = failed.key`,
};

export const DROP: ParkingStatement = {
  name: 'parking-drop',
  text: 'select parking.drop($1, $2, $3, $4, $5) as dropped',
};

export const LIST: ParkingStatement = {
  name: 'parking-list',
  text: `
  select ${RECORD} from parking.records r
  where group_name = $1 and ($2::text is null or key = $2) and ($3::text is null or state = $3) order by record_id limit $4`,
};

export const FIND: ParkingStatement = {
  name: 'parking-find',
  text: `select ${RECORD} from parking.records r where group_name = $1 and record_id = $2::bigint`,
};

export const ASIDE: ParkingStatement = {
  name: 'parking-aside',
  text: `
  select topic, partition, record_offset::float8 as offset, key, state from parking.records where group_name = $1`,
};

export const RELOCATE: ParkingStatement = {
  name: 'parking-relocate',
  text: 'update parking.records set partition = $3, record_offset = $4 where group_name = $1 and record_id = $2::bigint',
};
