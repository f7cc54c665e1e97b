import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type CommandType, type DataOf, type EventType } from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { shapeOf } from '@tradewind/messages/shape.ts';
import { z } from 'zod';
import { toReach } from '../commands/owner.ts';
import { hasOwnQueue } from '../commands/queues.ts';
import type { Part } from '../parts/part.ts';
import type { TextField } from '../parts/stream-id.ts';
import { withWarnings } from '../parts/with-warnings.ts';
import { isSaga, type Saga } from '../sagas/saga.ts';
import type { ScheduleDefinition, Tick } from './definition.ts';
import type { PERIODS } from './events.ts';
import { Schedule } from './part.ts';
import { toRule, type Missed } from './ticks.ts';

interface ScheduleOptions<Start extends EventType, End extends EventType> {
  /** When the schedule ticks: minute, hour, day, month and weekday, with seconds before them if there are six fields. */
  cron?: string;
  /** In the place of `cron`: repeats the moment at which the schedule began. A shorter month has its last day. */
  every?: (typeof PERIODS)[number];
  /** The IANA time zone of `cron` or `every`. Default: UTC. */
  zone?: string;
  /** Which of the ticks that an outage has missed are run afterwards. */
  missed: Missed;
  /** Makes it a schedule for each id. Such an event starts the schedule of its id, or starts it anew. */
  startOn?: Start;
  /** The events that end the schedule of their id. */
  endOn?: End | readonly End[];
  /** The field of those events that holds the id. */
  key?: NoInfer<TextField<DataOf<Start | End>>>;
  /** Whether the moment of `startOn` is a tick too. */
  atStart?: boolean;
  /** Ends the schedule for all ids, so that a later release can delete it. */
  retired?: boolean;
  /** For `send`: a field of the command. The aggregate refuses the command if its state has another customer's id in that field. */
  owner?: string;
  /** For `send`: says that the command may reach any customer's aggregate. */
  shared?: boolean;
}

type EventData<Start extends EventType> = [Start] extends [never] ? unknown : DataOf<Start>;
type RequiredKeys<Data> = { [Field in keyof Data]-?: undefined extends Data[Field] ? never : Field }[keyof Data];

/** The option `data`. It is required unless the tick and the starting event have all that `Data` needs. */
type DataOption<Data, Event, Fits> = true extends Fits
  ? { data?(tick: Tick, event: Event): Data }
  : { data(tick: Tick, event: Event): Data };
type FitsCommand<Data, Event> = Tick & Event extends Data ? true : false;
/** One field of a saga's input may be missing, since its id is filled in. */
type FitsSaga<Input, Event> = {
  [Id in TextField<Input>]: Tick & Event extends Pick<Input, Exclude<RequiredKeys<Input>, Id>> ? true : false;
}[TextField<Input>];

type Target<Input, Answers, Emits extends string, Command extends CommandType, Event> = {
  /** The saga of this service that each tick starts. Its id is the tick's `runId`. */
  start?: Saga<Input, Answers, Emits>;
  /** In the place of `start`: the command that each tick sends. */
  send?: Command;
} & NoInfer<
  [Command] extends [never]
    ? DataOption<Input, Event, FitsSaga<Input, Event>>
    : DataOption<DataOf<Command>, Event, FitsCommand<DataOf<Command>, Event>>
>;

/**
 * Declares a schedule, which starts a saga or sends a command once for each tick.
 * @throws CodedError `declaration-invalid`
 */
export function schedule<
  Input,
  Answers,
  Emits extends string = never,
  Command extends CommandType = never,
  Start extends EventType = never,
  End extends EventType = never,
>(
  name: string,
  options: ScheduleOptions<Start, End> & Target<Input, Answers, Emits, Command, EventData<Start>>,
): Part<undefined, NoInfer<Emits>> {
  checkName('a schedule', name);
  const doubts = reviewOptions(`the schedule ${name}`, options, OPTIONS);
  return withWarnings(new Schedule(toDefinition(name, { ...options } as Untyped)), doubts);
}

type Untyped = Omit<ScheduleOptions<EventType, EventType>, 'key'> &
  Partial<Pick<ScheduleDefinition, 'data'>> & { key?: string; start?: Saga; send?: CommandType };

const OPTIONS: KnownOptions<Untyped> = {
  cron: 'plain',
  every: 'plain',
  zone: 'plain',
  missed: 'plain',
  startOn: 'plain',
  endOn: 'guard',
  key: 'plain',
  atStart: 'plain',
  retired: 'plain',
  data: 'plain',
  start: 'plain',
  send: 'plain',
  owner: 'plain',
  shared: 'plain',
};

function toDefinition(name: string, options: Untyped): ScheduleDefinition {
  const subject = `the schedule ${name}`;
  const { missed, retired = false } = options;
  const rule = toRule(subject, options);
  if (!['all', 'latest', 'skip'].includes(missed))
    refuseDeclaration(`${subject} must say which ticks run after an outage: missed: 'all', 'latest' or 'skip'`);
  const target = toTarget(subject, options);
  const each = toEach(subject, options);
  const data = options.data ?? defaultData(subject, target, each?.startOn);
  return { name, rule, missed, retired, target, data, ...(each && { each }) };
}

function toTarget(subject: string, options: Untyped): ScheduleDefinition['target'] {
  const { start, send, owner } = options;
  if (start && owner !== undefined)
    refuseDeclaration(`${subject} starts a saga, so give the owner to that saga's steps`);
  if (start && !send && isSaga(start)) return { start };
  if (!start && send?.kind === 'command' && hasOwnQueue(send)) return { send, reach: toReach(subject, options, send) };
  return refuseDeclaration(`${subject} needs either start, with a saga, or send, with a command that has a queue`);
}

function toEach(subject: string, { startOn, endOn = [], key, atStart }: Untyped): ScheduleDefinition['each'] {
  const ends = [endOn].flat();
  if ([startOn, key, atStart, ...ends].every((each) => each === undefined)) return undefined;
  if (!startOn || key === undefined || [startOn, ...ends].some((event) => event?.kind !== 'event'))
    refuseDeclaration(`${subject} is for each id, so it needs events in startOn and endOn, and their field in key`);
  if (ends.includes(startOn)) refuseDeclaration(`${subject} has ${nameOf(startOn)} in startOn and in endOn`);
  const keyless = [startOn, ...ends].find((event) => !(key in (shapeOf(event) ?? { [key]: true })));
  if (keyless) refuseDeclaration(`${nameOf(keyless)} lacks the field ${key}, which is the key of ${subject}`);
  return { key, startOn, endOn: ends, atStart: atStart === true };
}

/** Returns the `data` of a schedule that has none: the fields of the starting event and of the tick, and the saga's id. */
function defaultData(subject: string, target: ScheduleDefinition['target'], startOn: EventType | undefined) {
  const [message, id] = 'send' in target ? [target.send] : [target.start.definition.input, target.start.definition.id];
  const ofEvent = Object.keys(asRecord(startOn && shapeOf(startOn)));
  if (id !== undefined && ofEvent.includes(id))
    refuseDeclaration(`${subject} starts a saga for each tick, so ${id} cannot be its id: give the saga a field runId`);
  const given = ['runId', 'at', id, ...ofEvent];
  const [missing] =
    Object.entries(shapeOf(message) ?? {}).find(
      ([field, schema]) => !given.includes(field) && !z.safeParse(schema, undefined).success,
    ) ?? [];
  if (missing) refuseDeclaration(`${subject} has no value for the field ${missing}: give it the option data`);
  return (tick: Tick, event: unknown) => ({ ...asRecord(event), ...tick, ...(id && { [id]: tick.runId }) }) as unknown;
}
