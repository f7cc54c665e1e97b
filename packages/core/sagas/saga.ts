import { asRecord } from '@tradewind/messages/as-record.ts';
import {
  contract as declareContract,
  nameOf,
  type CommandType,
  type Contract,
  type DataOf,
  type EventIn,
  type EventType,
  type Named,
} from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import type { Versioned } from '@tradewind/messages/versions.ts';
import type { z } from 'zod';
import type { Readable, RouteSpec, Writable } from '../http/route.ts';
import { toBeginning, type Beginning } from '../parts/beginning.ts';
import type { SagaOutline } from '../parts/outline-types.ts';
import type { Decided, NamesIn } from '../parts/own-events.ts';
import type { Needs, Part } from '../parts/part.ts';
import { toStoredName, type Renamable } from '../parts/stored-names.ts';
import type { TextField } from '../parts/stream-id.ts';
import { addBranch, addCheck, addCutoff, addRepeat, type Block } from './blocks.ts';
import { cancelRoute, readRoute, replyRoute, startRoute } from './declared-routes.ts';
import type { SagaDefinition, SagaFormat, SagaSubject, Trigger } from './definition.ts';
import type { Cancellation } from './domain/state.ts';
import { sagaHost } from './host.ts';
import { checkPivotIsLast } from './lasting-effects.ts';
import { sagaNeeds } from './needs.ts';
import { sagaOutline } from './outline.ts';
import { replyStep, replyStepsOf } from './reply-step.ts';
import type { Sagas } from './runtime/sagas.ts';
import { checkOptions } from './step-flow.ts';
import type {
  AnswerName,
  AnswerOf,
  AtLeastOne,
  ChildData,
  ChildOptions,
  ChildSaga,
  CommandOptions,
  Condition,
  DataOption,
  Decide,
  Given,
  ListOptions,
  OneOrMore,
  PlacementOptions,
  PointInTime,
  RepeatOptions,
  RepliedSaga,
  ReplyOptions,
  SagaNames,
  StepOptions,
  Steps,
  WaitForOptions,
  WhenOption,
  With,
  WithChild,
} from './step-options.ts';
import { addChild, addCompensation, addStep, commandStep, eventStep, timeStep, type Draft } from './steps.ts';
import { timerIdOf } from './timer.ts';

export interface SagaOptions<
  C extends Contract,
  Schema extends z.ZodType,
  Started,
  Confirmed,
  Cancelled,
> extends Renamable {
  /** The schema of the saga's input. Sagas in flight keep their input, so a change needs `versions`. */
  input: Schema | Versioned<Schema>;
  /** The field of the input that holds the saga's id. */
  id: TextField<z.output<Schema>>;
  /** Events of the service's contract to publish when the saga starts, is confirmed, or is cancelled. */
  started?(input: z.output<Schema>): Started;
  confirmed?(input: z.output<Schema>): Confirmed;
  cancelled?(input: z.output<Schema>, why: Cancellation): Cancelled;
  /**
   * Maps fields of the input to their names in the saga's commands and answers, where those differ. If a restore has
   * removed a saga, the recovery reconstructs its input from these messages, to compensate its steps.
   */
  inputAliases?: { [Field in keyof z.output<Schema>]?: string };
  subject?: Part<SagaSubject>;
  format?: SagaFormat<EventIn<C>>;
  /**
   * For a saga behind a feature flag. While this part's value is true, the saga does not read the log, unless some
   * process has already used it.
   */
  dormant?: Part<boolean>;
  /** `false` leaves out the routes under `/sagas/NAME`, for a service that has its own. */
  operatorRoutes?: boolean;
}

export type { PlacementOptions, StepOptions } from './step-options.ts';

/** The declaration of a saga. It is immutable: a method that adds a step or a trigger returns a new one. */
export class Saga<
  Input = unknown,
  Answers = unknown,
  Emits extends string = string,
  Names extends SagaNames = SagaNames,
  LastItem = unknown,
>
  implements Part<Sagas, Emits>, Readable, Writable
{
  readonly kind = 'saga';
  readonly name: string;
  readonly storedAs: string;
  readonly expires: Part['expires'];
  readonly uses: readonly Part[];
  readonly definition: Draft;
  declare readonly provides?: Sagas;
  declare readonly emits?: Emits;
  declare readonly thing?: Input;
  /** These types exist for the saga's parent and its blocks, and have no value. */
  declare readonly types?: { input: Input; answers: Answers; names: Names };

  constructor(definition: Draft) {
    this.name = definition.title;
    this.storedAs = definition.name;
    const ofReplies = replyStepsOf(definition).flatMap(({ events, asked }) => [...events, asked]);
    const writers = [definition.started, definition.confirmed, definition.cancelled, ...ofReplies].filter(Boolean);
    // Hand-written code may read the stream of a saga with a format or a subject.
    this.expires = (definition.format ?? definition.subject) ? undefined : { idField: definition.id, writers };
    const children = [...definition.steps.values()].flatMap((step) => (step.kind === 'child' ? [step.saga] : []));
    this.uses = [definition.subject, definition.dormant, sagaHost, ...new Set(children)].filter(
      (part) => part !== undefined,
    );
    this.definition = definition;
  }

  /**
   * Sends a command, and waits for its answer. With `each`, it does so for each item of a list. Before `confirm()`, a step
   * needs an `undo`, `pivot` or `mayStay`.
   */
  step<
    Command extends CommandType,
    Done extends AnswerOf<Command>,
    Rejected extends AnswerOf<Command> = never,
    Tolerated extends AnswerOf<Command> = never,
    Item = never,
    Known extends AnswerName<Answers> = never,
  >(
    send: Command,
    options: CommandOptions<Done, Rejected> &
      StepOptions &
      WhenOption<Input, Answers, Known> &
      ListOptions<Input, Given<Answers, Known>, Item> &
      DataOption<Input, Given<Answers, Known>, NoInfer<Item>, DataOf<NoInfer<Command>>> & {
        /** Rejections after which the saga goes on. Later steps find them among the answers, and the step is not undone. */
        tolerated?: OneOrMore<Tolerated>;
      },
  ): Saga<Input, With<Answers, Done | Tolerated, Item>, Emits, Names, Item> {
    return new Saga(addStep(this.definition, commandStep(this.name, send, options), options));
  }

  /**
   * Compensates the previous step if the saga is cancelled, for each item that it was sent for. The command is sent
   * until it is done; if it is rejected, the saga waits for a person to resume it.
   */
  undo<Command extends CommandType, Done extends AnswerOf<Command>, Rejected extends AnswerOf<Command> = never>(
    send: Command,
    options: CommandOptions<Done, Rejected> &
      Omit<PlacementOptions, 'alongside'> &
      DataOption<Input, Answers, LastItem, DataOf<NoInfer<Command>>>,
  ): Saga<Input, Answers, Emits, Names> {
    return new Saga(addCompensation(this.definition, commandStep(this.name, send, options), options.retired ?? false));
  }

  /**
   * Runs another saga of the service as a step. The child is confirmed when this saga is, and undoes its steps if this
   * saga is cancelled. Its id is made for it, unless its input has one.
   */
  child<ChildInput, Child extends SagaNames, ChildEmits>(
    saga: ChildSaga<ChildInput, ChildEmits, Child> &
      DataOption<Input, Answers, never, NoInfer<ChildData<ChildInput, Child['id']>>>,
  ): Saga<Input, WithChild<Answers, Child['name'], never>, Emits | Extract<ChildEmits, string>, Names>;
  child<
    ChildInput,
    Child extends SagaNames,
    ChildEmits,
    const Name extends string = Child['name'],
    Item = never,
    Known extends AnswerName<Answers> = never,
  >(
    saga: ChildSaga<ChildInput, ChildEmits, Child>,
    options: ChildOptions<Name> &
      WhenOption<Input, Answers, Known> &
      ListOptions<Input, Given<Answers, Known>, Item> &
      DataOption<Input, Given<Answers, Known>, NoInfer<Item>, NoInfer<ChildData<ChildInput, Child['id']>>>,
  ): Saga<Input, WithChild<Answers, Name, Item>, Emits | Extract<ChildEmits, string>, Names>;
  child(saga: ChildSaga<unknown, unknown, unknown>, options: object = {}): unknown {
    return new Saga(addChild(this.definition, saga, options));
  }

  /** Waits for an event, or the first of several, whose field `key` has the id of the saga. */
  waitFor<Event extends EventType, Known extends AnswerName<Answers> = never>(
    event: OneOrMore<Event> & AtLeastOne<NoInfer<Event>>,
    options: PlacementOptions & WhenOption<Input, Answers, Known> & WaitForOptions<Input, Given<Answers, Known>, Event>,
  ): Saga<Input, With<Answers, Event>, Emits, Names> {
    return new Saga(
      addStep(this.#reviewed('waitFor', options, WAIT_FOR), eventStep(this.name, event, options), options),
    );
  }

  /**
   * Waits for a person, who gives one of these events of the service through the route of `reply`. With `each`, it does so
   * for each item of a list.
   */
  waitForReply<
    Event extends EventType,
    Item = never,
    From extends string | undefined = never,
    Asked extends Decided<Named> = never,
    Known extends AnswerName<Answers> = never,
  >(
    event: OneOrMore<Event> & AtLeastOne<NoInfer<Event>>,
    options: PlacementOptions &
      WhenOption<Input, Answers, Known> &
      ListOptions<Input, Given<Answers, Known>, Item> &
      ReplyOptions<Input, Given<Answers, Known>, NoInfer<Item>, From, Asked>,
  ): Saga<Input, With<Answers, Event, Item>, Emits | Event['type'] | NamesIn<Asked>, Names> {
    return new Saga(addStep(this.definition, replyStep(this.definition, event, options ?? {}), options ?? {}));
  }

  /** Waits for some time. A function computes it when the saga gets here. */
  wait<Known extends AnswerName<Answers> = never>(
    duration: Duration | Decide<Input, Given<Answers, NoInfer<Known>>, Duration>,
    options: PlacementOptions & WhenOption<Input, Answers, Known> = {},
  ): Saga<Input, Answers, Emits, Names> {
    return new Saga(addStep(this.#reviewed('wait', options, WAIT), timeStep(this.name, duration, options), options));
  }

  /** Waits until a date, which is computed when the saga gets here. A date in the past ends the wait at once. */
  waitUntil<Known extends AnswerName<Answers> = never>(
    date: Decide<Input, Given<Answers, NoInfer<Known>>, PointInTime>,
    options: PlacementOptions & WhenOption<Input, Answers, Known> = {},
  ): Saga<Input, Answers, Emits, Names> {
    return new Saga(
      addStep(this.#reviewed('waitUntil', options, WAIT), timeStep(this.name, date, options, 'date'), options),
    );
  }

  /** Runs the steps of `then` if a condition holds, and else those of `otherwise`. */
  branch<Then, ThenEmits, Otherwise = unknown, OtherEmits = never, Known extends AnswerName<Answers> = never>(
    name: string,
    options: Required<WhenOption<Input, Answers, Known>> & {
      then(saga: Saga<Input, Given<Answers, Known>, never>): Steps<Then, ThenEmits>;
      otherwise?(saga: Saga<Input, Answers, never>): Steps<Otherwise, OtherEmits>;
      retired?: boolean;
    },
  ): Saga<Input, Answers & Partial<Then> & Partial<Otherwise>, Emits | Extract<ThenEmits | OtherEmits, string>, Names> {
    const { then, otherwise = (saga: unknown) => saga } = options;
    return new Saga(addBranch(this.definition, name, options, [toBlock(then), toBlock(otherwise)]));
  }

  /** Runs the steps of `round` until a condition holds after one of them, at most `atMost` times. */
  repeat<After, RoundEmits>(
    name: string,
    round: (saga: Saga<Input, Answers, never>) => Steps<After, RoundEmits>,
    options: RepeatOptions<Input, NoInfer<After>>,
  ): Saga<Input, After, Emits | Extract<RoundEmits, string>, Names> {
    return new Saga(addRepeat(this.definition, name, toBlock(round), options));
  }

  /** Cancels the saga for this reason if a condition holds when the saga gets here. */
  cancelIf(
    reason: string,
    condition: Condition<Input, Answers>,
    options: { retired?: boolean } = {},
  ): Saga<Input, Answers, Emits, Names> {
    return new Saga(addCheck(this.definition, reason, condition, options));
  }

  /** From here on, the saga's routes refuse to cancel it. A failed step, `cancelOn` and an operator's tools still cancel it. */
  denyCancel(options: { name?: string; retired?: boolean } = {}): Saga<Input, Answers, Emits, Names> {
    return new Saga(addCutoff(this.definition, options));
  }

  /** Confirms the saga here instead of at its end. Later steps cannot cancel it: they are sent until they are done. */
  confirm(): Saga<Input, Answers, Emits, Names> {
    if (this.definition.section === 'afterwards') refuseDeclaration(`the saga ${this.name} is confirmed twice`);
    return new Saga({ ...this.definition, section: 'afterwards', last: undefined });
  }

  /**
   * Starts a saga, once for each id, whenever `toInput` returns an input for such an event. If the log has such
   * events when this is first deployed, `from` must say whether they count.
   */
  startOn<Event extends EventType>(
    event: Event,
    toInput: (event: DataOf<Event>, facts: { time: string }) => Input | undefined,
    options: Pick<Beginning, 'from'> = {},
  ): this {
    const subject = `startOn(${nameOf(event)}) of the saga ${this.name}`;
    checkOptions(subject, options, 'from');
    return this.#withTrigger({ type: 'start', event, read: toInput, ...toBeginning(subject, options.from) });
  }

  /** Cancels the saga that `which` names, unless it is confirmed already, or has sent its pivot. `early` is as for `waitFor`. */
  cancelOn<Event extends EventType>(
    event: Event,
    which: (event: DataOf<Event>) => ({ id: string } & Cancellation) | undefined,
    options: { early?: boolean } = {},
  ): this {
    checkOptions(`cancelOn(${nameOf(event)}) of the saga ${this.name}`, options, 'early');
    return this.#withTrigger({ type: 'cancel', event, read: which, early: options.early === true });
  }

  /** The target for a route that cancels the saga, as in `post('/bookings/{id}/cancel', booking.cancel)`. */
  get cancel(): Writable<Input> {
    return { post: (route) => cancelRoute(this, route) };
  }

  /** The target for a route that gives the saga a reply, as in `post('/orders/{orderId}/accept', order.reply(orders.Accepted))`. */
  reply<Event extends EventType>(
    event: Event,
  ): Writable<DataOf<Event>, RepliedSaga<Input, Answers>> & { readonly replies: Event } {
    return { replies: event, post: (route) => replyRoute(this, event, route) };
  }

  post(route: RouteSpec): Part<unknown, never> {
    return startRoute(this, route);
  }

  get(route: RouteSpec): Part<unknown, never> {
    return readRoute(this, route);
  }

  /** Returns the id of the timer that a saga has until it ends. */
  timerId(id: string): string {
    return timerIdOf(this.definition, id);
  }

  needs(contract: Contract): Needs {
    const needs = sagaNeeds(this.definition, contract);
    if (this.definition.owedUndo) refuseAndGoOn(this.definition.owedUndo);
    checkPivotIsLast(this.definition);
    return needs;
  }

  warnings(): string[] {
    return this.definition.warnings ?? [];
  }

  outline(): SagaOutline {
    return sagaOutline(this.definition);
  }

  /** Returns the definition with the warnings about a wait's options. The other steps refuse every unknown option. */
  #reviewed(method: string, options: object, known: typeof WAIT): Draft {
    const found = reviewOptions(`a ${method} of the saga ${this.name}`, options, known);
    return { ...this.definition, warnings: [...this.warnings(), ...found] };
  }

  #withTrigger(trigger: Trigger): this {
    if (typeof trigger.read !== 'function')
      refuseDeclaration(
        `${trigger.type}On of the saga ${this.name} needs an event, and then a function that reads its data`,
      );
    return new Saga({ ...this.definition, triggers: [...this.definition.triggers, trigger] }) as this;
  }
}

function toBlock(declare: (saga: never) => unknown): Block {
  return (draft) => {
    const result = typeof declare === 'function' && declare(new Saga(draft) as never);
    return result instanceof Saga ? result.definition : undefined;
  };
}

const OPTIONS: KnownOptions<SagaOptions<Contract, z.ZodType, never, never, never>> = {
  input: 'plain',
  id: 'plain',
  started: 'plain',
  confirmed: 'plain',
  cancelled: 'plain',
  inputAliases: 'plain',
  subject: 'plain',
  format: 'plain',
  dormant: 'plain',
  operatorRoutes: 'plain',
  formerly: 'plain',
};

const WAIT: KnownOptions<PlacementOptions & { when: unknown }> = {
  name: 'plain',
  alongside: 'plain',
  retired: 'plain',
  when: 'guard',
};

const WAIT_FOR = {
  ...WAIT,
  key: 'plain',
  timeout: 'guard',
  until: 'guard',
  early: 'guard',
  match: 'guard',
  tolerated: 'plain',
} as const;

/**
 * Declares a saga of a service. Its steps follow as calls of its methods, such as `step` and `undo`.
 * @throws CodedError `declaration-invalid`
 */
export function saga<
  C extends Contract,
  Schema extends z.ZodType,
  Started extends Decided<EventIn<C>> = never,
  Confirmed extends Decided<EventIn<C>> = never,
  Cancelled extends Decided<EventIn<C>> = never,
  Name extends string = string,
  Id extends TextField<z.output<Schema>> = TextField<z.output<Schema>>,
>(
  contract: C,
  name: Name,
  options: SagaOptions<C, Schema, Started, Confirmed, Cancelled> & { id: Id },
): Saga<
  z.output<Schema>,
  unknown,
  NamesIn<Started | Confirmed | Cancelled>,
  { name: Name; id: Id; sent: z.input<Schema> }
> {
  checkName('a saga', name);
  const { SagaInput: input } = declareContract('engine', { events: { SagaInput: options.input } }).events;
  const { schema } = input.definition;
  if ('shape' in schema && !(options.id in asRecord(schema.shape)))
    refuseDeclaration(`the saga ${name} needs an id: the name of a field of its input`);
  const plan = { steps: [], afterwards: [], undo: {} };
  const names = { name: toStoredName('saga', name, options), title: name };
  const definition = { ...options, ...names, contract, input, plan, steps: new Map(), triggers: [] } as SagaDefinition;
  const warnings = reviewOptions(`the saga ${name}`, options, OPTIONS);
  return new Saga({ ...definition, section: 'steps', last: undefined, warnings });
}

export function isSaga(part: { kind: string }): part is Saga {
  return part.kind === 'saga';
}
