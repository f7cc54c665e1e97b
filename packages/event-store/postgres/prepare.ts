import { copyMessage } from '@tradewind/messages/copy-json.ts';
import type { NewEvent } from '@tradewind/messages/envelope.ts';
import { shortenEnvelope } from '@tradewind/messages/stored-envelope.ts';
import type { EncodedTask } from '@tradewind/tasks/postgres/claims.ts';
import { isAwaited } from '../commit-hints.ts';
import type { AppendEffects, LevelChange, OutgoingTask, StreamWrite, Timer } from '../port.ts';
import { checkNames, rowOf, storableJson, storableMessageJson } from '../storable.ts';

/** An append with its parts as JSON, ready for a group. */
export interface PreparedAppend {
  /** Two appends that share one of these cannot be in one group. */
  keys: string[];
  /** The names for which the append takes advisory locks, and their number. */
  locked: string[];
  locks: number;
  writes: { stream: string; expected: number | null; events: PreparedEvent[] }[];
  /** Whether somebody may be waiting for one of its events. */
  isAwaited: boolean;
  /** Versions that the streams are known to have reached: see stream-heads.ts. */
  heads: Map<string, number>;
  inbox: string | undefined;
  response: string | undefined;
  tasks: EncodedTask[];
  /** Set if the commit puts the tasks into their queues, so that they need no rows in the outbox. */
  isQueued: boolean;
  timers: string[];
  /** When the first of the timers that it sets is due. */
  firstDueAt: number;
  levels: string[];
}

interface PreparedEvent {
  json: string;
  /** A copy that the caller cannot change, for the readers in this process. */
  event: NewEvent;
}

/** Says which messages are stored in their short form. */
export type Shortens = Record<'events' | 'commands', boolean>;

/**
 * Validates an append, and serialises its parts.
 * @throws CodedError `event-invalid`
 */
export function prepareAppend(writes: StreamWrite[], effects: AppendEffects, shortens: Shortens): PreparedAppend {
  checkNames(writes, effects);
  const { inbox, response, tasks = [], timers, levels = [] } = effects;
  const { set = [], clear = [] } = timers ?? {};
  const { keys, locked } = listNames(writes, effects);
  return {
    keys,
    locked,
    locks: locked.length,
    heads: new Map(),
    isAwaited: isAwaited(writes),
    writes: writes.map(({ stream, expected, events }) => ({
      stream,
      expected: expected === 'any' ? null : expected,
      events: events.map((event) => prepareEvent(event, shortens.events)),
    })),
    inbox: inbox && JSON.stringify({ consumer: inbox.consumer, id: inbox.messageId }),
    response: response && storableJson(rowOf(response), 'answer'),
    tasks: tasks.map((task) => prepareTask(task, shortens.commands)),
    isQueued: false,
    timers: clear.map((id) => JSON.stringify({ id })).concat(prepareTimers(set)),
    firstDueAt: set.reduce((first, { dueAt }) => Math.min(first, dueAt), Infinity),
    levels: levels.map(prepareLevelChange),
  };
}

function prepareEvent(event: NewEvent, shortens: boolean): PreparedEvent {
  const json = storableMessageJson(shortens ? shortenEnvelope(event) : event, event.type);
  return { json, event: copyMessage(event) };
}

function prepareTask(task: OutgoingTask, shortens: boolean): EncodedTask {
  const stored = shortens ? { ...task, envelope: shortenEnvelope(task.envelope) } : task;
  return { ...task, line: storableMessageJson(stored, task.envelope.type) };
}

/** Of two timers with one id, the later one counts. */
function prepareTimers(set: Timer[]): string[] {
  const latest = set.length > 1 ? [...new Map(set.map((timer) => [timer.id, timer])).values()] : set;
  return latest.map((timer) => storableJson(timer, 'timer'));
}

function prepareLevelChange(change: LevelChange): string {
  return storableJson(change.expected === 'any' ? { ...change, expected: undefined } : change, 'level');
}

/** Names the rows that an append writes. A timer needs no lock, and a level is a key only if its revision is checked. */
function listNames(writes: StreamWrite[], effects: AppendEffects): Pick<PreparedAppend, 'keys' | 'locked'> {
  const { inbox, response, timers = {}, levels = [] } = effects;
  const keys: string[] = [];
  const locked: string[] = [];
  const add = (key: string, lock = key) => {
    keys.push(key);
    locked.push(lock);
  };
  for (const { stream } of writes) add(`stream ${stream}`, stream);
  if (inbox) add(`inbox ${inbox.consumer}\0${inbox.messageId}`);
  if (response) add(`answer ${response.scope}\0${response.key}`);
  for (const { name, expected } of levels) {
    if (expected === 'any') locked.push(name);
    else add(`level ${name}`, name);
  }
  timers.clear?.forEach((id) => keys.push(`timer ${id}`));
  timers.set?.forEach(({ id }) => keys.push(`timer ${id}`));
  return { keys, locked };
}
