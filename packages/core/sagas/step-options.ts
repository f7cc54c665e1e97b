import type { CommandType, DataOf, EventType } from '@tradewind/messages/contract.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import type { Part } from '../parts/part.ts';
import type { TextField } from '../parts/stream-id.ts';
import type { SagaDefinition } from './definition.ts';

export interface PlacementOptions {
  /**
   * The step's name, which is unique in the saga and stored with it. Default: the name of the command or event, such as
   * `reserve-stock`.
   */
  name?: string;
  /** Runs the step in parallel with the previous one. */
  alongside?: boolean;
  /** Retires the step: new sagas leave it out, while those in flight still do it, and undo it. */
  retired?: boolean;
}

export type OneOrMore<T> = T | readonly T[];
export type AnswerOf<Command extends CommandType> = EventType<string, DataOf<EventType>, Command['service']>;

/** Refuses an empty list of events, from which no type is inferred. */
export type AtLeastOne<Event> = [Event] extends [never] ? 'at least one event' : unknown;

export interface CommandOptions<Done extends EventType, Rejected extends EventType> {
  done: OneOrMore<Done> & AtLeastOne<NoInfer<Done>>;
  rejected?: OneOrMore<Rejected>;
  /**
   * The field that holds the saga's id in answers that the command does not cause directly, such as events that follow
   * a provider's callback.
   */
  key?: TextField<DataOf<Done | Rejected>>;
  /** Extracts why the step was rejected. Default: the event's `detail` or `reason`, or else its name. */
  detail?(event: DataOf<Rejected>): string;
  /** How long to wait for an answer before the command is sent again. Default: `STEP_TIMEOUT_MS`. */
  timeout?: Duration;
}

export interface StepOptions extends PlacementOptions {
  /**
   * The number of unanswered attempts after which the saga is cancelled. Default: 3 with a `timeout`, and
   * otherwise no limit.
   */
  attempts?: number;
  /**
   * In the place of an undo: once this step is sent, only its own rejection cancels the saga. It must be the last step before
   * the confirmation, and takes no time limit.
   */
  pivot?: boolean;
  /** In the place of an undo: the step has no effect, or one that may stay if the saga is cancelled. */
  mayStay?: boolean;
  /** The field of the aggregate that must have the id of the customer who has started the saga. Default: the route's `owner`, if the command has it. */
  owner?: string;
  /** Says that the step may reach another customer's aggregate, as a transfer does. */
  shared?: boolean;
  /** The reason of the cancellation if the step is rejected. Default: `STEP-rejected`. */
  reason?: string;
}

/** A function that is called once, when the saga reaches its step. `now` is that time, in epoch milliseconds. */
export type Decide<Input, Answers, Result> = (
  input: Input,
  answers: Answers,
  occasion: { round: number; now: number },
) => Result;

/** A date, as an object, as ISO 8601 text, or in epoch milliseconds. */
export type PointInTime = Date | string | number;

export type AnswerName<Answers> = keyof Answers & string;

/** A function, or an event that must be among the answers. */
export type Condition<Input, Answers, Name = AnswerName<Answers>> =
  Decide<Input, Answers, boolean> | { kind: 'event'; type: Name };

export interface WhenOption<Input, Answers, Known> {
  /** The step runs only if this holds. With an event, the step's functions can count on that answer. */
  when?: Condition<Input, Answers, Known>;
}

/** The answers, of which those named `Known` are certain. */
export type Given<Answers, Known extends keyof Answers> = [Known] extends [never]
  ? Answers
  : Answers & Required<Pick<Answers, Known>>;

export interface ListOptions<Input, Answers, Item> {
  /** Returns the items for which the step runs. It is called again for each item, and must return the same ones. */
  each?(input: Input, answers: Answers, occasion: { round: number }): readonly Item[];
  /** The field that tells the items apart, and keys their answers. Default: a text or number itself, else the position. */
  by?: NoInfer<Item> extends infer Each ? keyof Each & string : never;
  /** The most items that run at the same time. Default 1. */
  atOnce?: number;
}

type WithItem<Input, Item> = [Item] extends [never]
  ? Input
  : [Item] extends [object]
    ? Omit<Input, keyof Item> & Item
    : Input;

/** The option `data`. It is required unless the saga's input, with the fields of the item, already fits. */
export type DataOption<Input, Answers, Item, Data> = {
  data?(input: Input, answers: Answers, occasion: { round: number; item: Item }): Data;
} & ([WithItem<Input, Item>] extends [Data] ? unknown : DataNeeded<Item>);

/** TypeScript checks a call once before it infers the item from `each`, so that check must pass without `data`. */
type DataNeeded<Item> = [Item] extends [never] ? { each: unknown } | { data: unknown } : { data: unknown };

/**
 * Adds a step's answers to the known ones. They are optional, since a step that is skipped, retired or had nothing to
 * do leaves none. Those of a list are keyed by item.
 */
export type With<Answers, Event extends EventType, Item = never> = Answers &
  ([Item] extends [never]
    ? { [Each in Event as Each['type']]?: DataOf<Each> }
    : { [Each in Event as Each['type']]: Record<string, DataOf<Each>> });

export interface WaitForOptions<Input, Answers, Event extends EventType> {
  key: TextField<DataOf<Event>>;
  /** How long to wait before the saga is cancelled. */
  timeout?: Duration;
  /** Computes the deadline, in place of `timeout`. */
  until?: Decide<Input, Answers, PointInTime>;
  /** Lets an event count that came up to 7 days before the saga's start, or in an earlier round of a `repeat`. */
  early?: boolean;
  /** Lets the saga go on at the deadline, without an answer. */
  tolerated?: boolean;
  /** Says whether an event is meant for this wait, such as the answer of the courier who was asked in this round. */
  match?(event: DataOf<Event>, input: Input, answers: Answers, occasion: { round: number }): boolean;
}

export interface ReplyOptions<Input, Answers, Item, From, Asked> {
  /** Returns the id of the only user whose reply counts. Without it, the route of the reply says who may. */
  from?(input: Input, answers: Answers, occasion: { round: number; item: Item }): From;
  /** Makes events of the service's contract, which are published when the wait begins. `dueAt` is in epoch milliseconds. */
  asked?(
    input: Input,
    answers: Answers,
    occasion: {
      round: number;
      item: Item;
      from: [From] extends [never] ? undefined : string;
      dueAt: number | undefined;
    },
  ): Asked;
  /** How long to wait before the saga is cancelled. Each item of a list has this long. */
  timeout?: Duration;
  /** Computes the deadline, in place of `timeout`. */
  until?(input: Input, answers: Answers, occasion: { round: number; item: Item; now: number }): PointInTime;
  /** Lets the saga go on at the deadline, without a reply. */
  tolerated?: boolean;
}

/** What the `allow` of a reply's route knows of the saga. */
export interface RepliedSaga<Input, Answers> {
  input: Input;
  answers: Answers;
  round: number;
  /** The item that is asked about, if the step has a list. */
  item: unknown;
}

export interface RepeatOptions<Input, Answers> {
  /** Is asked after each round. A step that has run in several rounds gives its last answer. */
  until: Condition<Input, Answers, unknown extends Answers ? string : AnswerName<Answers>>;
  /** The most rounds. If `until` does not hold after the last one, the saga is cancelled for `NAME-exhausted`. */
  atMost: number;
  /** Lets the saga go on after the last round instead. */
  tolerated?: boolean;
  retired?: boolean;
}

/** The name of a saga, and the field of its input that has its id. */
export interface SagaNames {
  name: string;
  id: string;
}

/** The saga that the function of a branch or a round returns. */
export interface Steps<Answers, Emits> {
  definition: SagaDefinition;
  emits?: Emits;
  types?: { answers: Answers };
}

export type ChildSaga<Input, Emits, Names> = Part & {
  emits?: Emits;
  definition: SagaDefinition;
  types?: { input: Input; names: Names };
};

export interface ChildOptions<Name> extends Omit<PlacementOptions, 'name'> {
  /** The step's name, and that of its answer. Default: the child's name. */
  name?: Name;
  /** The reason of the cancellation if the child is cancelled. Default: `STEP-rejected`. */
  reason?: string;
  /** Lets the saga go on if the child is cancelled. */
  tolerated?: boolean;
}

export type ChildData<Input, Id extends string> = Omit<Input, Id> & Partial<Input>;

/** The answer of a child saga. `cancelledFor` is its reason, if it was cancelled and that is tolerated. */
export interface ChildAnswer {
  id: string;
  cancelledFor?: string;
}

export type WithChild<Answers, Name extends string, Item> = Answers &
  ([Item] extends [never] ? { [Each in Name]?: ChildAnswer } : { [Each in Name]: Record<string, ChildAnswer> });
