import type { Decided, NamesIn } from '@tradewind/declaration/commands/own-events.ts';
import type { TextField } from '@tradewind/declaration/commands/stream-id.ts';
import type { SagaOutline } from '@tradewind/declaration/outline-types.ts';
import type { CreatedPart, Needs, Part, PartContext } from '@tradewind/declaration/part.ts';
import type { Readable, RouteSpec, Writable } from '@tradewind/declaration/routes/route.ts';
import { toStoredName, type Renamable } from '@tradewind/declaration/stored-names.ts';
import {
  contract as declareContract,
  type CommandType,
  type Contract,
  type DataOf,
  type EventIn,
  type EventType,
} from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { Duration } from '@tradewind/messages/duration.ts';
import type { Versioned } from '@tradewind/messages/versions.ts';
import type { z } from 'zod';
import type { SagaDefinition, SagaFormat, SagaSubject, Trigger } from './definition.ts';
import type { Cancellation } from './domain/state.ts';
import { sagaNeeds } from './needs.ts';
import { sagaOutline } from './outline.ts';
import { operatorRoutes } from './routes/operator-routes.ts';
import { sagaProblems } from './routes/problems.ts';
import { cancelRoute, readRoute, startRoute } from './routes/saga-routes.ts';
import { createConsumer } from './runtime/consumer.ts';
import { sagaHost } from './runtime/host.ts';
import { impliedBySagaEvent } from './runtime/recovered-event.ts';
import type { Sagas } from './runtime/sagas.ts';
import { timerIdOf } from './runtime/timer.ts';
import { addCompensation, addStep, commandStep, eventStep, timeStep, type Draft } from './steps.ts';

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

type OneOrMore<T> = T | readonly T[];
type AnswerOf<Command extends CommandType> = EventType<string, DataOf<EventType>, Command['service']>;

interface CommandOptions<Done extends EventType, Rejected extends EventType> {
  done: OneOrMore<Done>;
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
   * The number of unanswered attempts after which the saga is cancelled. Default 3; `Infinity` for a step that cannot
   * be undone.
   */
  attempts?: number;
  /** The reason of the cancellation if the step is rejected. Default: `STEP-rejected`. */
  reason?: string;
}

/**
 * The option `data`, which builds a command's data. It is required unless the saga's input already fits the command.
 */
type DataOption<Input, Answers, Command extends CommandType> = [Input] extends [DataOf<Command>]
  ? { data?(input: Input, answers: Answers): DataOf<Command> }
  : { data(input: Input, answers: Answers): DataOf<Command> };

/**
 * Adds a step's answers to the known ones. They are optional, since a step that is retired or had nothing to do leaves
 * none.
 */
type With<Answers, Event extends EventType> = Answers & { [Each in Event as Each['type']]?: DataOf<Each> };

/** The declaration of a saga. It is immutable: a method that adds a step or a trigger returns a new one. */
export class Saga<Input = unknown, Answers = unknown, Emits extends string = string>
  implements Part<Sagas, Emits>, Readable, Writable
{
  readonly kind = 'saga';
  readonly name: string;
  readonly storedAs: string;
  readonly uses: readonly Part[];
  readonly definition: Draft;
  declare readonly emits?: Emits;

  constructor(definition: Draft) {
    this.name = definition.title;
    this.storedAs = definition.name;
    this.uses = [definition.subject, definition.dormant, sagaHost].filter((part) => part !== undefined);
    this.definition = definition;
  }

  /** Sends a command, and waits for its answer. */
  step<Command extends CommandType, Done extends AnswerOf<Command>, Rejected extends AnswerOf<Command> = never>(
    send: Command,
    options: CommandOptions<Done, Rejected> & StepOptions & DataOption<Input, Answers, NoInfer<Command>>,
  ): Saga<Input, With<Answers, Done>, Emits> {
    return new Saga(addStep(this.definition, commandStep(this.name, send, options), options));
  }

  /**
   * Compensates the previous step if the saga is cancelled. The command is sent until it is done; if it is rejected,
   * the saga waits for a person to resume it.
   */
  undo<Command extends CommandType, Done extends AnswerOf<Command>, Rejected extends AnswerOf<Command> = never>(
    send: Command,
    options: CommandOptions<Done, Rejected> &
      Omit<PlacementOptions, 'alongside'> &
      DataOption<Input, Answers, NoInfer<Command>>,
  ): Saga<Input, Answers, Emits> {
    return new Saga(addCompensation(this.definition, commandStep(this.name, send, options), options.retired ?? false));
  }

  /** Waits for an event whose field `key` has the id of the saga. After `timeout` the saga is cancelled. */
  waitFor<Event extends EventType>(
    event: Event,
    options: PlacementOptions & { key: TextField<DataOf<Event>>; timeout?: Duration },
  ): Saga<Input, With<Answers, Event>, Emits> {
    return new Saga(addStep(this.definition, eventStep(this.name, event, options), options));
  }

  /** Waits for some time. */
  wait(duration: Duration, options: PlacementOptions = {}): Saga<Input, Answers, Emits> {
    return new Saga(addStep(this.definition, timeStep(this.name, duration, options), options));
  }

  /** Confirms the saga here instead of at its end. Later steps cannot cancel it: they are sent until they are done. */
  confirm(): Saga<Input, Answers, Emits> {
    if (this.definition.section === 'afterwards') refuseDeclaration(`the saga ${this.name} is confirmed twice`);
    return new Saga({ ...this.definition, section: 'afterwards', last: undefined });
  }

  /**
   * Starts a saga, once for each id, whenever `toInput` returns an input for such an event. That includes events that
   * were in the log before the saga was deployed.
   */
  startOn<Event extends EventType>(
    event: Event,
    toInput: (event: DataOf<Event>, facts: { time: string }) => Input | undefined,
  ): this {
    return this.#withTrigger({ type: 'start', event, read: toInput });
  }

  /** Cancels the saga that `which` names, unless it is confirmed already. */
  cancelOn<Event extends EventType>(
    event: Event,
    which: (event: DataOf<Event>) => ({ id: string } & Cancellation) | undefined,
  ): this {
    return this.#withTrigger({ type: 'cancel', event, read: which });
  }

  /** The target for a route that cancels the saga, as in `post('/bookings/{id}/cancel', booking.cancel)`. */
  get cancel(): Writable {
    return { post: (route) => cancelRoute(this, route) };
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
    return sagaNeeds(this.definition, contract);
  }

  outline(): SagaOutline {
    return sagaOutline(this.definition);
  }

  create(context: PartContext): CreatedPart<Sagas> {
    const { definition } = this;
    const sagas = context.use(sagaHost).add(definition, definition.subject && context.use(definition.subject));
    const consumer = createConsumer(context, sagas);
    const routes = definition.operatorRoutes === false ? [] : operatorRoutes(context, sagas);
    const problems = { ...consumer.problems, ...(routes.length > 0 && sagaProblems) };
    return {
      value: sagas,
      start: consumer.start,
      routes: [...consumer.routes, ...routes],
      problems,
      aroundAppend: consumer.aroundAppend,
      recovery: { implied: (event) => impliedBySagaEvent(definition, event) },
    };
  }

  #withTrigger(trigger: Trigger): this {
    return new Saga({ ...this.definition, triggers: [...this.definition.triggers, trigger] }) as this;
  }
}

/**
 * Declares a saga of a service. Its steps follow as calls of `step`, `undo`, `waitFor` and `wait`.
 * @throws CodedError `declaration-invalid`
 */
export function saga<
  C extends Contract,
  Schema extends z.ZodType,
  Started extends Decided<EventIn<C>> = never,
  Confirmed extends Decided<EventIn<C>> = never,
  Cancelled extends Decided<EventIn<C>> = never,
>(
  contract: C,
  name: string,
  options: SagaOptions<C, Schema, Started, Confirmed, Cancelled>,
): Saga<z.output<Schema>, unknown, NamesIn<Started | Confirmed | Cancelled>> {
  checkName('a saga', name);
  const { SagaInput: input } = declareContract('engine', { events: { SagaInput: options.input } }).events;
  const { schema } = input.definition;
  if ('shape' in schema && !(options.id in Object(schema.shape)))
    refuseDeclaration(`the saga ${name} needs an id: the name of a field of its input`);
  const plan = { steps: [], afterwards: [], undo: {} };
  const names = { name: toStoredName('saga', name, options), title: name };
  const definition = { ...options, ...names, contract, input, plan, steps: new Map(), triggers: [] } as SagaDefinition;
  return new Saga({ ...definition, section: 'steps', last: undefined });
}

export function isSaga(part: { kind: string }): part is Saga {
  return part.kind === 'saga';
}
