import { LAST_REVISION } from '../levels/revision.ts';
import type { Statement } from './database.ts';
import { locksOf, type PreparedAppend } from './prepare.ts';

const MAX_EVENTS = 4;
/** An event's `EventPosition`; null unless the store holds its topic. */
const PLACE = `case when log_offset is not null then
  json_build_array(stream, version, log_partition, case when log_gap is null then log_offset end, floor(extract(epoch from at) * 1000)) end`;

interface SingleAppend {
  statement: Statement;
  values: unknown[];
  events: number;
}

/**
 * Creates a statement for the shape of one append, at about half the cost of `append_group`: scalars instead of sets, and no
 * loop. It returns a row for each event, or writes nothing if a version does not match or a unique index objects.
 * `append_group` then finds the reason.
 *
 * Each stream gets at least one event after the expected version. The check is that this version exists and the next does
 * not, which the unique index ensures.
 */
export class SingleAppendStatements {
  /** The cached statements, keyed by the shape of the append. There are a few dozen shapes. */
  readonly #statements = new Map<string, Statement>();

  /**
   * Builds the statement and values for one append.
   * @returns undefined if its shape is not supported.
   */
  build(append: PreparedAppend, now: number): SingleAppend | undefined {
    const { writes, inbox, response, tasks, levels } = append;
    const [timer] = append.timers;
    const counts = writes.map((write) => write.envelopes.length);
    if (!isSupported(append)) return undefined;
    const values: unknown[] = [locksOf([append])];
    if (levels.length > 0) values.push(`[${levels.map(({ json }) => json).join(',')}]`);
    for (const { stream, expected, envelopes } of writes) values.push(stream, expected, ...envelopes);
    if (inbox) values.push(now, inbox);
    if (response) values.push(response);
    if (timer) values.push(timer);
    if (tasks.length > 0) values.push(`[${tasks.join(',')}]`);
    const effects = effectsOf(append);
    return {
      statement: this.#statement(counts, effects),
      values,
      events: total(counts),
    };
  }

  #statement(counts: number[], effects: EffectFlags): Statement {
    const name = `append-${counts.join('.')}${effects.inbox ? 'm' : ''}${effects.response ? 'r' : ''}${effects.timer ? 't' : ''}${effects.tasks ? 'o' : ''}${effects.levels ? 'l' : ''}`;
    const known = this.#statements.get(name);
    if (known) return known;
    const made = { name, text: createStatementText(counts, effects) };
    this.#statements.set(name, made);
    return made;
  }
}

function isSupported({ writes, timers, levels }: PreparedAppend): boolean {
  const counts = writes.map((write) => (write.expected === null ? 0 : write.envelopes.length));
  const isSmall = counts.length > 0 && !counts.includes(0) && total(counts) <= MAX_EVENTS;
  return isSmall && timers.length <= 1 && levels.every(({ isPlain }) => isPlain);
}

function total(counts: number[]): number {
  return counts.reduce((sum, count) => sum + count, 0);
}

/** Which effects come with the events. */
interface EffectFlags {
  inbox: boolean;
  response: boolean;
  timer: boolean;
  tasks: boolean;
  levels: boolean;
}

function effectsOf({ inbox, timers, tasks, levels, ...append }: PreparedAppend): EffectFlags {
  const [response, timer] = [append.response !== undefined, timers.length > 0];
  return { inbox: !!inbox, response, timer, tasks: tasks.length > 0, levels: levels.length > 0 };
}

/**
 * The SQL condition that no amount of a level becomes negative, in this statement's snapshot. If a level has changed
 * since, the table's check constraints refuse the change.
 */
const ENOUGH = `not exists (select from wanted w left join levels l on l.name = w.name where l.name is null
    or l.free + coalesce(w.free, 0) < 0 or l.held + coalesce(w.held, 0) < 0 or l.spent + coalesce(w.spent, 0) < 0)`;

/** Builds the SQL for one shape of append. The parameters are numbered in the order of `values` above. */
function createStatementText(counts: number[], effects: EffectFlags): string {
  let last = 0;
  const next = (type: string) => `$${(last += 1)}::${type}`;
  const locks = next('int[]');
  const levels = effects.levels ? next('json') : '';
  const checks: string[] = [];
  const rows: string[] = [];
  for (const count of counts) {
    const stream = next('text');
    const version = next('int');
    checks.push(`(${version} = 0 or exists (select from events where stream = ${stream} and version = ${version}))`);
    for (let place = 1; place <= count; place += 1) rows.push(`(${stream}, ${version} + ${place}, ${next('json')})`);
  }
  const parts = effects.levels
    ? [
        `wanted as materialized (select * from json_to_recordset(${levels}) as w(name text, free int, held int, spent int))`,
      ]
    : [];
  if (effects.levels) checks.push(ENOUGH);
  parts.push(
    `locks as materialized (select begin_append(${locks}) as needs_rows)`,
    `ok as materialized (select from locks where ${checks.join(' and ')})`,
    `stored as (insert into events (stream, version, envelope) select row.* from ok, (values ${rows.join(', ')}) as row
      returning position, stream, version, log_partition, log_offset, log_gap, at)`,
    'queued as (insert into outbox_log (id) select position from stored where (select needs_rows from locks))',
  );
  return `with ${[...parts, ...createEffectParts(effects, next)].join(',\n')}\nselect ${PLACE} as place from stored`;
}

/**
 * Builds the parts of the statement that write an append's effects.
 * @param next returns the placeholder of a new parameter of that type.
 */
function createEffectParts(effects: EffectFlags, next: (type: string) => string): string[] {
  const parts: string[] = [];
  if (effects.inbox)
    parts.push(`handled as (insert into inbox (consumer, message_id, at)
    select m.consumer, m.id, m.at from ok, (select *, ${next('bigint')} as at from json_to_record(${next('json')}) as r(consumer text, id text)) m)`);
  if (effects.response)
    parts.push(`kept as (insert into answers (scope, key, fingerprint, status, headers, body, at) select r.* from ok,
    json_to_record(${next('json')}) as r(scope text, key text, fingerprint text, status int, headers json, body json, at bigint))`);
  if (effects.timer)
    parts.push(`timer as materialized (select t.* from ok, json_to_record(${next('json')}) as t(id text, "dueAt" bigint, data json)),
    cleared as (delete from timers where id = (select id from timer where "dueAt" is null)),
    timed as (insert into timers (id, due_at, data) select * from timer where "dueAt" is not null
      on conflict (id) do update set due_at = excluded.due_at, data = excluded.data)`);
  if (effects.tasks)
    parts.push(`tasks as (insert into outbox_tasks (exchange, routing_key, envelope) select o.* from ok,
    json_to_recordset(${next('json')}) as o(exchange text, "routingKey" text, envelope json))`);
  if (effects.levels)
    parts.push(`changed as (update levels l set free = l.free + coalesce(w.free, 0), held = l.held + coalesce(w.held, 0),
    spent = l.spent + coalesce(w.spent, 0), revision = l.revision % ${LAST_REVISION} + 1 from ok, wanted w where l.name = w.name)`);
  return parts;
}
