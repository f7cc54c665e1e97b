import { schemaNamed } from '@tradewind/chassis/postgres/schema.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { progressSchemaOf } from '@tradewind/core/tables/postgres/progress.ts';
import { PLACEHOLDER_STREAMS, toPlaceholder } from '@tradewind/core/tenants/deletion-events.ts';
import { HEARTBEATS } from '@tradewind/core/tenants/runtime/late-effects.ts';
import { LEVEL_KINDS, sqlOfKinds } from '@tradewind/event-store/levels/kinds.ts';
import { partitionForKey } from '@tradewind/log/partition.ts';
import { selectAttribute } from '@tradewind/messages/stored-envelope.ts';
import { toReadable, type Ownership } from './ownership.ts';

/** Says which rows of one of Tradewind's tables belong to a tenant, and what becomes of them. */
export interface Rule {
  /** What the rows are, for the report. */
  what: string;
  table: string;
  /** The condition for a row, which is called `t`. */
  where: string;
  /** For events: the condition of `Ownership.event`, by which their index finds the rows to look at. */
  among?: string;
  /** Returns the statement for the rows with a condition. By default they are deleted. */
  change?(where: string): string;
}

const { receipt, failure, archivedLetter, supersededLetter, uniqueHolding, uniqueReservation } = LEVEL_KINDS;

/** Selects the timers of a tenant's sagas that have not ended. Each has one. */
export function openSagas(owns: Ownership): Rule {
  return { what: 'open sagas', table: 'timers', where: `data ->> 'saga' <> '' and ${owns.scopedId(`data ->> 'id'`)}` };
}

/**
 * Lists the rules of an event store. What could begin new work comes first. The events come last, since other rules
 * look at them.
 * @param partitions the number that the service's topic has, if the log is in PostgreSQL
 */
export function storeRules(owns: Ownership, service: DeclaredService, partitions: number): Rule[] {
  const isOwnTimer = owns.scopedId(`coalesce(data ->> 'id', data #>> '{nudge,ids,0}')`);
  // A response that was recovered from the log has no scope, and names its stream.
  const isOwnResponse = `case scope when '' then ${owns.stream(`(body ->> 'stream')`, service)} else ${owns.scopedId('scope')} end`;
  return [
    { what: 'timers', table: 'timers', where: `data ->> 'saga' is not null and ${isOwnTimer}` },
    { what: 'commands', table: 'outbox_tasks', where: owns.message('envelope') },
    { what: 'commands', table: 'backlog', where: owns.message('task', 'envelope'), change: discardWaiting },
    { what: 'responses', table: 'answers', where: isOwnResponse },
    { what: 'receipts', table: 'inbox', where: owns.commandId('message_id') },
    { what: 'snapshots', table: 'snapshots', where: owns.stream('t.stream', service) },
    ...levelRules(owns, service),
    heartbeatRule(owns),
    uniqueProgressRule(owns, service),
    {
      what: 'events',
      table: 'events',
      where: owns.message('envelope'),
      among: owns.event(),
      change: (where) => removeEvents(where, partitions),
    },
  ];
}

/** A backlog keeps counts and lines beside its rows, so those are deleted by its own function. */
function discardWaiting(where: string): string {
  return `
    with own as materialized (select queue, id from backlog t where ${where}),
    stepped as materialized (
      select queue, step_backlog(queue, '{"discard": true}', array_agg(id), '{}') from own group by queue order by queue)
    select from own join stepped using (queue)`;
}

function levelRules(owns: Ownership, service: DeclaredService): Rule[] {
  const ofKinds = (kinds: { name: string }[], condition: (key: string) => string) => ({
    table: 'levels',
    where: `case ${kinds.map(({ name }) => `when name ^@ '${name}' then ${condition(`substr(name, ${name.length + 1})`)}`).join(' ')} end`,
  });
  const holders = `json_array_elements_text(t.data -> 'streams') as holder`;
  const isOwnHolder = owns.stream('holder', service);
  const others = `select holder from ${holders} where not ${isOwnHolder}`;
  // The id of a reaction's command names no tenant, but the messages in its receipt do, and so does its last error.
  const namesTenant = [
    ...['begun', 'answer,events,0'].map(
      (at) => `data #> '{${at},data}' is not null and ${owns.is(`data #>> '{${at},tenant}'`)}`,
    ),
    `data ->> 'tenant' = '${owns.stored ?? '.'}'`,
  ].join(' or ');
  return [
    {
      what: 'receipts',
      ...ofKinds([receipt, failure], (key) => `${owns.commandId(key)} or ${key} !~ '/' and (${namesTenant})`),
    },
    { what: 'dead letters', ...ofKinds([archivedLetter, supersededLetter], () => owns.message('data', 'envelope')) },
    { what: 'notes of consumers', ...ofKinds([LEVEL_KINDS.lastSent], (key) => owns.scopedId(key)) },
    { what: 'notes of erasures', ...ofKinds([LEVEL_KINDS.leftCopies], (key) => owns.scopedId(key)) },
    { what: 'unique values', ...ofKinds([uniqueHolding], (key) => owns.stream(key, service)) },
    {
      what: 'unique values',
      ...ofKinds([uniqueReservation], () => `exists (select from ${holders} where ${isOwnHolder})`),
      // A release without the rule may have given another tenant the same value, who keeps it.
      change: (where) => `
        with shared as (
          update levels t set revision = revision + 1, data = json_build_object('streams', array(${others}))
           where case when ${where} then exists (${others}) end and ${where})
        delete from levels t where case when ${where} then not exists (${others}) end and ${where}`,
    },
  ];
}

/** A process that has died leaves its last heartbeat, which names sagas. */
function heartbeatRule({ stored }: Ownership): Rule {
  const { kinds, fields, mask } = HEARTBEATS;
  const rest = String.raw`/(?:[^"\\]|\\.)*`;
  const text = stored === undefined ? String.raw`(?:[^"\\/]|\\.)+|[.]${rest}` : stored.replaceAll('.', '[.]') + rest;
  const masked = String.raw`regexp_replace(data::text, '("(?:${fields.join('|')})": ?)"(?:${text})"', '\1"${mask}"', 'g')`;
  return {
    what: 'notes of workers',
    table: 'levels',
    where: `case when ${sqlOfKinds((kind) => kinds.some((each) => each === kind))} then ${masked} <> data::text end`,
    change: (where) => `update levels t set revision = revision + 1, data = ${masked}::json where ${where}`,
  };
}

/** The progress of a unique rule lists the streams that break it. */
function uniqueProgressRule(owns: Ownership, service: DeclaredService): Rule {
  const lists = ['duplicated', 'unreadable'];
  const streams = (list: string, isOwn: boolean) =>
    `select listed from json_array_elements_text(t.data -> '${list}') listed where ${owns.stream('listed', service)} is ${isOwn}`;
  const rest = lists.map((list) => `'${list}', array(${streams(list, false)})`).join();
  return {
    what: 'unique values',
    table: 'levels',
    where: `case when name ^@ '${LEVEL_KINDS.uniqueProgress.name}' then ${lists.map((list) => `exists (${streams(list, true)})`).join(' or ')} end`,
    change: (where) =>
      `update levels t set revision = revision + 1, data = (data::jsonb || jsonb_build_object(${rest}))::json where ${where}`,
  };
}

/** An event that is a record of the log becomes a placeholder in a stream of its own, since offsets have no gaps. */
function removeEvents(where: string, partitions: number): string {
  const placeholder = toPlaceholderSql('e.envelope', 'e.log_partition', partitions);
  return `
    with own as materialized (
      select position, ${selectAttribute('causationid')} as cause, log_offset is not null and holds_log() as is_record
        from events t where ${where}),
    receipts_of_reactions as (
      delete from levels where name = any (array(
        select kind || cause from own, unnest(array['${receipt.name}', '${failure.name}']) kind where cause ~ '^[^:/]+:[^:/]+$'))),
    unpublished as (delete from outbox_log where id = any (array(select position from own))),
    replaced as (
      update events e set stream = '${PLACEHOLDER_STREAMS}' || position, version = 1, envelope = (${placeholder} - 'subject')::json
       where position = any (array(select position from own where is_record))),
    deleted as (delete from events where position = any (array(select position from own where not is_record)))
    select from own`;
}

/** Lists the rules of the parked records, the views and the projections in a service's database. */
export function consumerRules(owns: Ownership, url: string): Rule[] {
  const [parking, views, projections] = [schemaNamed(url, 'parking'), schemaNamed(url, 'views'), progressSchemaOf(url)];
  const isOwnRow = owns.is(`substring(generation from '/(.*)')`);
  const ofNoTenant = String.raw`^[^/]*#|^[^/\t]*/(personal-data:erasures|engine\.(tenant-deleted|deleted|expired):)`;
  const isOwnStream = String.raw`${owns.is(String.raw`substring(stream from '^(.*)\t')`)} and stream !~ '${ofNoTenant}'`;
  const hasRecord = `exists (select from ${parking}.records r where (r.group_name, r.key, r.state) = (t.group_name, t.key, 'parked'))`;
  return [
    { what: 'parked records', table: `${parking}.records`, where: owns.message('envelope') },
    { what: 'notes of consumers', table: `${parking}.keys`, where: `not ${hasRecord}` },
    { what: 'rows of views', table: `${views}.rows`, where: isOwnRow },
    { what: 'indexes of views', table: `${views}.terms`, where: isOwnRow },
    { what: 'indexes of views', table: `${views}.totals`, where: isOwnRow },
    { what: 'notes of consumers', table: `${views}.kept`, where: isOwnRow },
    { what: 'notes of consumers', table: `${views}.streams`, where: isOwnStream },
    examplesRule(owns, `${views}.catalogues`),
    { what: 'notes of consumers', table: `${projections}.kept`, where: owns.is('tenant') },
    { what: 'notes of consumers', table: `${projections}.streams`, where: isOwnStream },
    {
      what: 'notes of consumers',
      table: `${projections}.erasures`,
      where: owns.is(`nullif(substring(subject from '^([^/]*)/'), '.')`),
    },
  ];
}

/** The report of a view's last rebuild has the keys of some rows that differed. */
function examplesRule(owns: Ownership, table: string): Rule {
  const [notes, path] = [`${toReadable('notes')}::jsonb`, `'{rebuild,comparison,examples}'`];
  const isOwn = owns.is(`substring(key from ' of the tenant ([^ ]+)$')`);
  return {
    what: 'notes of consumers',
    table,
    where: `exists (select from jsonb_array_elements_text(${notes} #> ${path}) key where ${isOwn})`,
    change: (where) =>
      `update ${table} t set revision = revision + 1, notes = jsonb_set(${notes}, ${path}, '[]') where ${where}`,
  };
}

/** Lists the rules of a work queue in PostgreSQL. */
export function queueRules(owns: Ownership, url: string): Rule[] {
  const [tasks, where] = [schemaNamed(url, 'tasks'), owns.message('task', 'envelope')];
  return [
    { what: 'commands', table: `${tasks}.messages`, where },
    { what: 'commands', table: `${tasks}.waiting`, where },
    { what: 'dead letters', table: `${tasks}.dead`, where },
  ];
}

/** Returns the rule of one topic of a log in PostgreSQL, whose records become placeholders. */
export function topicRule(owns: Ownership, url: string, topic: string, partitions: number): Rule {
  const log = schemaNamed(url, 'log');
  const ids = `select partition_id from ${log}.partitions join ${log}.topics using (topic_id) where name = '${topic}'`;
  const record = `${log}.records r join ${log}.partitions p using (partition_id) where (partition_id, r.record_offset) = (t.partition_id, t.record_offset)`;
  const placeholder = toPlaceholderSql(`(${toReadable('r.message')} -> 'envelope')`, 'p.partition', partitions);
  const isOwn = owns.ifNamedIn('body', `(select ${owns.message('r.message', 'envelope')} from ${record})`);
  return {
    what: 'records',
    table: `${log}.entries`,
    where: `case when partition_id in (${ids}) then ${isOwn} end`,
    change: (where) => `
      update ${log}.entries t set template_id = null, body = (
        select jsonb_build_object('key', envelope -> 'partitionkey', 'envelope', envelope)::text
          from (select ${placeholder} as envelope from ${record}) made)
       where ${where}`,
  };
}

/** A placeholder's key leads to its partition, so that `move` can publish it at the same offset. */
function toPlaceholderSql(envelope: string, partition: string, partitions: number): string {
  const all = Array.from({ length: partitions }, (_, wanted) => {
    let attempt = 0;
    while (partitionForKey(`deleted-${attempt}`, partitions) !== wanted) attempt += 1;
    return toPlaceholder({ id: '', source: '', time: '' }, `deleted-${attempt}`);
  });
  const kept = (['id', 'source', 'time'] as const).map((name) => `'${name}', ${selectAttribute(name, envelope)}`);
  return `(('${JSON.stringify(all)}'::jsonb -> ${partition}::int) || jsonb_build_object(${kept.join()}))`;
}
