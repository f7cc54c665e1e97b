import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type CommandType, type Contract, type DataOf, type EventIn } from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { checkFieldOfSome } from '@tradewind/messages/named-field.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { dispatcher } from '../commands/dispatcher.ts';
import type { RunningAggregate } from '../commands/execution.ts';
import { CommandKept } from '../commands/engine-events.ts';
import { toHandling } from '../commands/handling.ts';
import type { Readable } from '../http/route.ts';
import type { Decided, NamesIn } from '../parts/own-events.ts';
import type { Part } from '../parts/part.ts';
import { toStoredName, type Renamable } from '../parts/stored-names.ts';
import type { TextField } from '../parts/stream-id.ts';
import { checkEvolved } from '../state/conversions.ts';
import type { AggregateRules } from '../state/fold.ts';
import { checkInitial } from '../state/initial.ts';
import { describeUnstorable } from '../state/warnings.ts';
import { checkUnique, type Unique } from '../unique/rule.ts';
import { readAggregateRoute } from './aggregate-routes.ts';

type Decisions<C extends Contract, State> = {
  [Name in keyof C['commands']]?: (
    command: DataOf<C['commands'][Name]>,
    state: State,
    world: { now: number },
  ) => Decided<EventIn<C>>;
};

/** The text fields that at least one command of a contract has. */
type IdField<C extends Contract> = {
  [Name in keyof C['commands']]: TextField<DataOf<C['commands'][Name]>>;
}[keyof C['commands']];

/** Gives each entry of `decide` that cannot work a type that no function has, whose field says why. */
type Decidable<C extends Contract, D, Id extends string> = {
  [Name in keyof D]: Name extends keyof C['commands']
    ? Id extends TextField<DataOf<C['commands'][Name]>>
      ? unknown
      : { 'this command lacks the id of the aggregate': Id }
    : { 'the contract has no such command': Name };
};

/**
 * The type of an `evolve` function. The conditional type is resolved before the function's body is checked, which keeps
 * a literal such as 'open' from widening to string.
 */
type Evolution<State, Data> = [State] extends [unknown] ? (state: State, event: Data) => State : never;

type Evolutions<C extends Contract, State> = {
  [Name in keyof C['events']]?: Evolution<State, DataOf<C['events'][Name]>>;
};

type Emitted<D> = { [Name in keyof D]: D[Name] extends (...args: never[]) => infer R ? NamesIn<R> : never }[keyof D];

export interface AggregateDefinition<C extends Contract, State, D, Id extends string = IdField<C>> extends Renamable {
  /** The field in each command that holds the aggregate's id. */
  id: Id;
  /** The state before the first event. It can hold no function, and no object of a class but sets, maps and dates. */
  initial: State;
  /**
   * A function for each command that returns the resulting events, or throws a `Refusal` if the state does not allow
   * it.
   */
  decide: D & NoInfer<Decidable<C, D, Id>>;
  /** A function for each event that changes the state. It returns the new state. */
  evolve: Evolutions<C, NoInfer<State>>;
  /**
   * Turns on snapshots, which store the state every 200 events. They are ignored once `initial`, `evolve` or an upcaster
   * has changed. Change this name if a helper or a constant that those use has changed.
   */
  snapshots?: string;
  /**
   * Values that only one aggregate of a tenant may have, each computed from the state. A command that would give one to a
   * second aggregate is refused with `value-taken`. `undefined`, `null`, `false` and `''` are no values.
   * An entry is a function, or `{ value, version, acrossTenants }`.
   */
  unique?: Unique<NoInfer<State>>;
  /** Whether the aggregate's life is over. With `retention`, it is deleted once it has been closed and unchanged for that long. */
  closed?(state: NoInfer<State>, world: { now: number }): boolean;
  /** Whether the aggregate is deleted. Routes then treat it as one that has never existed. Its commands are still decided. */
  gone?(state: NoInfer<State>): boolean;
  /**
   * Says that a hand-written handler had the aggregate's commands and streams before, and has committed its `inbox`. The aggregate
   * then repeats none of its commands, and undoes its steps.
   */
  replaces?: 'handler';
  /**
   * Keeps personal values sealed in the state, so that no command waits for a key. `evolve` must keep each under the name of its
   * field, and `decide` cannot read it. Routes get the state in clear.
   */
  leavesSealed?: boolean;
  /** The field of a command whose value is the correlation id of its events, in the place of the sender's. */
  correlatedBy?: IdField<C>;
}

export interface Aggregate<
  Emits extends string = string,
  C extends Contract = Contract,
  State = unknown,
  Decides = string,
>
  extends Part<RunningAggregate<State>, Emits>, Readable<State> {
  readonly kind: 'aggregate';
  readonly name: string;
  readonly contract: C;
  readonly rules: AggregateRules;
  readonly commands: readonly CommandType[];
  /** A phantom field that is never set. It only carries the type of the state and the names of the commands. */
  readonly types?: { state: State; decides: Decides };
}

const OPTIONS: KnownOptions<AggregateDefinition<Contract, unknown, unknown>> = {
  id: 'plain',
  initial: 'plain',
  decide: 'plain',
  evolve: 'plain',
  snapshots: 'plain',
  unique: 'guard',
  closed: 'guard',
  gone: 'guard',
  formerly: 'plain',
  replaces: 'plain',
  leavesSealed: 'plain',
  correlatedBy: 'plain',
};

/**
 * Declares an event-sourced aggregate, as pure functions. Each instance has the stream `NAME-ID`.
 * @throws CodedError `declaration-invalid`
 */
export function aggregate<
  C extends Contract,
  State,
  D extends Decisions<C, NoInfer<State>>,
  Id extends IdField<C> = IdField<C>,
>(
  contract: C,
  name: string,
  definition: AggregateDefinition<C, State, D, Id>,
): Aggregate<Emitted<D>, C, State, keyof D & string> {
  checkName('an aggregate', name);
  const doubts = reviewOptions(`the aggregate ${name}`, definition, OPTIONS);
  const storedAs = toStoredName('aggregate', name, definition);
  const rules = { ...definition, name, storedAs } as AggregateRules;
  checkInitial(rules);
  checkUnique(rules);
  if (rules.leavesSealed && rules.unique)
    refuseDeclaration(
      `the aggregate ${name} cannot have unique with leavesSealed, since sealed values cannot be compared`,
    );
  const odd = (['closed', 'gone'] as const).find((each) => !['function', 'undefined'].includes(typeof rules[each]));
  if (odd) refuseDeclaration(`${odd} of the aggregate ${name} must be a function of its state`);
  const commands = Object.keys(rules.decide).map(
    (type) =>
      contract.commands[type] ?? refuseDeclaration(`${name} decides ${type}, no command of ${contract.service}`),
  );
  const unknown = Object.keys(rules.evolve).find((type) => !contract.events[type]);
  if (unknown) refuseDeclaration(`${name} evolves by ${unknown}, no event of ${contract.service}`);
  const nameless = commands.find(
    ({ definition: { schema } }) => 'shape' in schema && !(rules.id in asRecord(schema.shape)),
  );
  if (nameless) refuseDeclaration(`${nameOf(nameless)} lacks the field ${rules.id}, which names a ${name}`);
  if (rules.correlatedBy !== undefined)
    checkFieldOfSome(`correlatedBy of the aggregate ${name}`, rules.correlatedBy, commands);
  checkEvolved(contract, rules);
  const queued = commands.filter(({ isLocal }) => !isLocal);
  const declared: Aggregate<Emitted<D>, C, State, keyof D & string> = {
    kind: 'aggregate',
    name,
    storedAs,
    handling: toHandling(`the aggregate ${name}`, `aggregate ${storedAs}`, definition.replaces, ['handler']),
    contract,
    rules,
    commands,
    expires: rules.closed && { idField: rules.id },
    uses: queued.length > 0 ? [dispatcher] : [],
    needs: () => ({ handles: queued, streams: storedAs, publishes: queued.length > 0 ? [CommandKept] : [] }),
    warnings: () => [...doubts, ...[describeUnstorable(rules, rules.initial) ?? []].flat()],
    get: (route) => readAggregateRoute(declared, route),
  };
  return declared;
}

export function isAggregate(part: { kind: string }): part is Aggregate {
  return part.kind === 'aggregate';
}
