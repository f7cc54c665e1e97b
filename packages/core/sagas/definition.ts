import type { OutgoingTask, StreamWrite } from '@tradewind/event-store/port.ts';
import type { CommandType, Contract, EventType, Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import type { Beginning } from '../parts/beginning.ts';
import type { Decided } from '../parts/own-events.ts';
import type { Part } from '../parts/part.ts';
import type { Plan, SagaEvent, Trait } from './domain/events.ts';
import type { Cancellation } from './domain/state.ts';
import type { Conclusion } from './domain/transition.ts';

/** A saga as the engine runs it, without the types of its messages. `saga.ts` builds it. */
export interface SagaDefinition {
  /** The name in the saga's streams, timers, command ids and consumer group. */
  name: string;
  /** The name in routes and tools. It differs from `name` if the saga was renamed with `formerly`. */
  title: string;
  contract: Contract;
  /** The schema and versions of the saga's input. */
  input: EventType;
  /** The field of the input that holds the saga's id. */
  id: string;
  /** The plan of steps that new sagas get. */
  plan: Plan;
  /** Steps and compensations by name, the retired ones too. */
  steps: ReadonlyMap<string, StepDefinition>;
  triggers: readonly Trigger[];
  started?(input: unknown): Decided<Named>;
  confirmed?(input: unknown): Decided<Named>;
  cancelled?(input: unknown, why: Cancellation): Decided<Named>;
  /** The names that fields of the input have in the saga's commands and answers, where those differ. */
  inputAliases?: Record<string, string | undefined>;
  subject?: Part<SagaSubject>;
  format?: SagaFormat;
  dormant?: Part<boolean>;
  operatorRoutes?: boolean;
}

export type StepDefinition = CommandStep | EventStep | ReplyStep | TimeStep | ChildStep | ControlStep;

/** A function of the declaration, with its types removed. `occasion` has the round, and the item or the time. */
export type StepFunction<Result> = (input: unknown, answers: Record<string, unknown>, occasion: object) => Result;

interface AnyStep {
  name: string;
  /** Whether the step comes after the saga's confirmation. */
  afterwards?: boolean;
  traits?: readonly Trait[];
  /** The repeat that the step is part of. */
  within?: string;
  when?: StepFunction<unknown> | EventType;
  list?: { each: StepFunction<unknown>; by?: string; atOnce: number };
  /** Returns the end of a wait: a duration or a date, as `returns` says. */
  due?: { returns: 'duration' | 'date'; compute: StepFunction<unknown> };
  timeoutMs?: number;
  /** For a compensation, the name of the step that it undoes. */
  undoes?: string;
}

export interface CommandStep extends AnyStep {
  kind: 'command';
  send: CommandType;
  data(input: unknown, answers: Record<string, unknown>, occasion?: object): unknown;
  done: readonly EventType[];
  rejected: readonly EventType[];
  tolerated?: readonly EventType[];
  key?: string;
  reason: string;
  detail?(event: unknown): string;
  attempts: number;
  pivot?: boolean;
  mayStay?: boolean;
  owner?: string;
  shared?: boolean;
  /** Set if the step declares neither `attempts` nor `timeout`. */
  declaresNoLimit?: boolean;
  /** Its stack has the user's line, for the faults that are found when none of their code runs. */
  declaredAt: Error;
}

export interface EventStep extends AnyStep {
  kind: 'event';
  event: EventType;
  /** Further events that end the step. */
  others?: readonly EventType[];
  key: string;
  early?: boolean;
  match?(event: unknown, ...known: Parameters<StepFunction<unknown>>): unknown;
}

/** A step that waits for a person. A route stores the reply in the saga's own stream. */
export interface ReplyStep extends AnyStep {
  kind: 'reply';
  events: readonly EventType[];
  /** The field of each event that holds the saga's id. */
  idField: string;
  from?: StepFunction<unknown>;
  asked?: StepFunction<unknown>;
}

export interface TimeStep extends AnyStep {
  kind: 'time';
}

/** A step that starts another saga of the service, or the compensation that cancels that saga. */
export interface ChildStep extends AnyStep {
  kind: 'child';
  saga: Part & { definition: SagaDefinition };
  data: StepFunction<unknown>;
  reason: string;
}

/** A step that sends nothing: a branch, a check, a cutoff or the end of a round, or the wait of a child saga for its parent. */
export interface ControlStep extends AnyStep {
  kind: 'decision' | 'parent';
}

/** An event that starts or cancels a saga. `read` returns undefined for an occurrence that should be ignored. */
export type Trigger =
  | ({ type: 'start'; event: EventType; read(data: unknown, facts: { time: string }): unknown } & Beginning)
  | {
      type: 'cancel';
      event: EventType;
      early?: boolean;
      read(data: unknown): ({ id: string } & Cancellation) | undefined;
    };

/** An aggregate of the saga's own service that is confirmed or cancelled in the same commit as the saga. */
export interface SagaSubject {
  /**
   * Loads the aggregate.
   * @param fresh whether to read from the store instead of the cache.
   */
  load(id: string, fresh: boolean): Promise<LoadedSubject>;
}

export interface LoadedSubject {
  /**
   * The reason, if the aggregate is already cancelled. The saga is then cancelled for that reason, and never confirmed.
   */
  cancelledFor?: string | undefined;
  /**
   * Returns the write and tasks that commit with the saga's outcome. The write expects the loaded version, even if it
   * has no events.
   * @param lostInput what is known of the saga's input, if a restore removed the saga and only its effects remain.
   */
  conclude(
    conclusion: Conclusion,
    lineage: Lineage,
    lostInput?: unknown,
  ): { write: StreamWrite; tasks: OutgoingTask[]; committed(): void };
}

/**
 * A custom storage format, for a saga that replaces a hand-written implementation. The saga then keeps writing the
 * events that the earlier code and its readers know.
 */
export interface SagaFormat<Event extends Named = Named> {
  /**
   * Returns the events to store for an event of the saga engine: events of the service's contract, and also `event`
   * itself if those cannot express all of it.
   */
  write(event: SagaEvent, id: string): (Event | SagaEvent)[];
  /** Translates a stored event of the contract into an engine event. */
  read(event: Event): SagaEvent | undefined;
  /**
   * Returns the id and `subject` of a step's command, if they differ from those that the engine would give it. The
   * command's answers are then matched to the saga by the step's `key` field.
   */
  command(step: string, input: never, resumed: number): { id: string; subject: string } | undefined;
  /** The reverse of `command`. Without it, a recovery cannot find the effects of sagas that a restore has removed. */
  parseCommandId?(commandId: string): { id: string; step: string; resumed: number } | undefined;
  timerId(id: string): string;
}
