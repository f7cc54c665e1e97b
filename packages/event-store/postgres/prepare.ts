import type { EncodedTask } from '@tradewind/tasks/postgres/claims.ts';
import type { AppendEffects, LevelChange, StreamWrite } from '../port.ts';
import { checkNames, rowOf, storableJson, storableMessageJson } from '../storable.ts';

/** An append that overlaps others takes a lock for each event, and the server has room for only some thousands. */
const MAX_OVERLAPPING_EVENTS = 256;

/** An append with its parts as JSON, ready for a group. */
export interface PreparedAppend {
  keys: string[];
  /** The number of advisory locks that the append takes. */
  locks: number;
  writes: { stream: string; expected: number | null; envelopes: string[]; keys: string[] }[];
  /** Versions that the streams are known to have reached: see stream-heads.ts. */
  heads: Map<string, number>;
  inbox?: string;
  response?: string;
  tasks: string[];
  /** The same tasks with their destinations. */
  routes: EncodedTask[];
  /** Set if the commit puts the tasks into their queues, so that they need no rows in the outbox. */
  isQueued?: boolean;
  timers: string[];
  /** When the first of the timers that it sets is due. */
  firstDueAt?: number;
  levels: PreparedLevelChange[];
}

interface PreparedLevelChange {
  name: string;
  json: string;
  /** Whether the change only adds to or takes from an existing level, at any revision. */
  isPlain: boolean;
}

/**
 * Validates an append, and serialises its parts.
 * @throws CodedError `event-invalid`
 */
export function prepareAppend(writes: StreamWrite[], effects: AppendEffects): PreparedAppend {
  checkNames(writes, effects);
  const { inbox, response, tasks = [], timers, levels = [] } = effects;
  const { set = [], clear = [] } = timers ?? {};
  const routes = tasks.map((task) => ({ ...task, line: storableMessageJson(task, task.envelope.type) }));
  return {
    keys: keysOf(writes, effects),
    locks: writes.length + levels.length,
    heads: new Map(),
    writes: writes.map(({ stream, expected, events }) => ({
      stream,
      expected: expected === 'any' ? null : expected,
      envelopes: events.map((event) => storableMessageJson(event, event.type)),
      keys: events.map((event) => event.partitionkey),
    })),
    ...(inbox && { inbox: JSON.stringify({ consumer: inbox.consumer, id: inbox.messageId }) }),
    ...(response && { response: storableJson(rowOf(response), 'answer') }),
    tasks: routes.map(({ line }) => line),
    routes,
    timers: [...clear.map((id) => JSON.stringify({ id })), ...set.map((timer) => storableJson(timer, 'timer'))],
    firstDueAt: set.reduce((first, { dueAt }) => Math.min(first, dueAt), Infinity),
    levels: levels.map(prepareLevelChange),
  };
}

function prepareLevelChange({ expected, ...change }: LevelChange): PreparedLevelChange {
  const isPlain = expected === 'any' && change.data === undefined && change.below === undefined;
  return {
    name: change.name,
    json: storableJson(expected === 'any' ? change : { ...change, expected }, 'level'),
    isPlain,
  };
}

function keysOf(writes: StreamWrite[], { inbox, response, timers, levels = [] }: AppendEffects): string[] {
  const keys = writes.map((write) => `stream ${write.stream}`);
  if (inbox) keys.push(`inbox ${JSON.stringify([inbox.consumer, inbox.messageId])}`);
  if (response) keys.push(`answer ${JSON.stringify([response.scope, response.key])}`);
  const { set = [], clear = [] } = timers ?? {};
  const checked = levels.filter(({ expected }) => expected !== 'any');
  return [
    ...keys,
    ...[...set.map(({ id }) => id), ...clear].map((id) => `timer ${id}`),
    ...checked.map(({ name }) => `level ${name}`),
  ];
}

/** Returns the values of `append_group`, in the order of its parameters. */
export function createGroupParameters(group: PreparedAppend[], now: number): unknown[] {
  const writes = group.flatMap((append, at) => append.writes.map((write) => ({ ...write, owner: at + 1 })));
  return [
    locksOf(group),
    group.length,
    writes.map((write) => write.stream),
    writes.map((write) => write.expected),
    writes.map((write) => write.envelopes.length),
    writes.map((write) => write.owner),
    list(writes.flatMap((write) => write.envelopes)),
    writes.flatMap((write, at) => write.envelopes.map(() => at + 1)),
    writes.flatMap((write) => write.envelopes.map((_, place) => place + 1)),
    list(withOwner(group, (append) => (append.inbox === undefined ? [] : [append.inbox]))),
    list(withOwner(group, (append) => (append.response === undefined ? [] : [append.response]))),
    list(withOwner(group, (append) => append.timers)),
    list(withOwner(group, (append) => (append.isQueued ? [] : append.tasks))),
    now,
    list(withOwner(group, (append) => append.levels.map(({ json }) => json))),
  ];
}

/** Returns the argument of `begin_append`, in which a null lets the group overlap others in a store that holds its topic. */
export function locksOf(group: PreparedAppend[]): (number | null)[] {
  const keys = lockKeys(group.flatMap(namesToLock));
  const events = group.flatMap(({ writes }) => writes).reduce((sum, { envelopes }) => sum + envelopes.length, 0);
  return events <= MAX_OVERLAPPING_EVENTS ? [null, ...keys] : keys;
}

/** Returns the names of the streams and levels that an append reads or changes, which it must lock. */
export function namesToLock({ writes, levels }: PreparedAppend): string[] {
  return [...writes.map(({ stream }) => stream), ...levels.map(({ name }) => name)];
}

/**
 * Collects one kind of JSON object, such as timers, from all appends of a group. Each object gets the field `owner`:
 * the index of its append in the group, counted from 1.
 */
function withOwner(group: PreparedAppend[], part: (append: PreparedAppend) => string[]): string[] {
  return group.flatMap((append, at) => part(append).map((json) => `{"owner":${at + 1},${json.slice(1)}`));
}

function list(items: string[]): string | null {
  return items.length > 0 ? `[${items.join(',')}]` : null;
}

/**
 * Hashes names to advisory lock keys, sorted in the order to take them. A hash collision only causes needless waiting.
 */
export function lockKeys(names: string[]): number[] {
  return [...new Set(names.map(fnv1a))].sort((a, b) => a - b);
}

/** Computes FNV-1a over UTF-16 code units, as a signed 32-bit integer. */
function fnv1a(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash | 0;
}
