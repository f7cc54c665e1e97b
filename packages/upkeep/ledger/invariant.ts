import {
  handledEvents,
  type DataNamed,
  type EventFacts,
  type EventName,
  type FieldsOf,
} from '@tradewind/core/parts/handled-events.ts';
import { readExpiresWith, type ExpiresWith } from '@tradewind/core/retention/expires-with.ts';
import type { Contract } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { checkFieldOfEach } from '@tradewind/messages/named-field.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { Audit } from './audit.ts';
import { findNonJson } from './json.ts';
import { KeyedRun, type KeyedFold } from './keyed-run.ts';

type Key = string | number;

/**
 * The type of an invariant's handler. It is conditional so that a literal such as 'open' does not widen to string in
 * the handler's body.
 */
type Step<State, Data> = [State] extends [unknown]
  ? (state: State, data: Data, event: EventFacts & { key: string }) => State
  : never;

export interface InvariantDefinition<C extends Contract, State, Name extends string> {
  /**
   * The contracts whose stored events the invariant folds. Those of one service come in order; services come in no set
   * order.
   */
  from: readonly C[];
  /** A field that all handled events have, or a function that gives an event's key, its keys, or none. */
  key: NoInfer<
    | FieldsOf<DataNamed<C, Name>, Key | undefined>
    | ((data: DataNamed<C, Name>, event: EventFacts) => Key | readonly Key[] | undefined)
  >;
  /** The initial state, as a JSON value. Each key gets its own copy. */
  initial: State;
  /** Gives the state of a key after an event. Other events are skipped. */
  on: { [N in Name]: Step<NoInfer<State>, DataNamed<C, N>> };
  /** Checks a key's state. It returns true, or else false or a sentence that says what is wrong. */
  holds(state: NoInfer<State>): boolean | string;
  /**
   * An extra condition for checking a key. A key is checked once the sagas that its events correlate with have ended,
   * and this is true.
   */
  settled?(state: NoInfer<State>): boolean;
  /** Checks each key after each of its events, instead of once it has settled. All events must be of one service. */
  always?: boolean;
  /** With `retention`: the saga or aggregate whose id is the key. Once it has expired, its key is not checked. With `never`, each is. */
  expiresWith?: ExpiresWith | 'never';
  /** The invariant's name in reports and scripts. Default: the sentence, with hyphens. */
  name?: string;
  /** What the keys name, in the plural. Default `keys`. */
  of?: string;
}

const OPTIONS: KnownOptions<InvariantDefinition<Contract, unknown, never>> = {
  from: 'plain',
  key: 'plain',
  initial: 'plain',
  on: 'plain',
  holds: 'plain',
  settled: 'plain',
  always: 'guard',
  expiresWith: 'plain',
  name: 'plain',
  of: 'plain',
};

/**
 * Declares something that must be true of each key, as a fold over events.
 * @param says what must be true, in a sentence.
 * @throws CodedError `declaration-invalid`
 */
export function invariant<C extends Contract, State, Name extends EventName<C>>(
  says: string,
  definition: InvariantDefinition<C, State, Name>,
): Audit {
  if (typeof says !== 'string' || slugOf(says) === '')
    refuseDeclaration('an invariant needs a sentence first, which says what must be true');
  const subject = `the invariant ${JSON.stringify(says)}`;
  checkShape(subject, definition ?? {});
  const { from, on, always = false, name = slugOf(says), of = 'keys', ...rest } = definition;
  const handled = handledEvents(subject, from, on);
  const services = new Set(handled.map(({ event }) => event.service));
  if (always) checkAlways(subject, services, rest.settled);
  const events = handled.map(({ event }) => event);
  if (typeof rest.key === 'string') checkFieldOfEach(`the key of ${subject}`, rest.key, events);
  const folds = {
    subject,
    events,
    expiresWith: readExpiresWith(subject, rest.expiresWith, rest.key),
    keyOf: rest.key,
  };
  const fold = { ...rest, folds, subject, says, name, of, always, handled } as KeyedFold;
  return {
    kind: 'audit',
    from: from.filter(({ service }) => services.has(service)),
    folds,
    resumable: true,
    warnings: reviewOptions(subject, definition, OPTIONS),
    text: JSON.stringify({ ...definition, from: undefined }, (_, value: unknown) =>
      typeof value === 'function' ? String(value) : value,
    ),
    begin: (context) => new KeyedRun(fold, context),
  };
}

function checkShape(
  subject: string,
  given: Partial<Record<'from' | 'key' | 'initial' | 'on' | 'holds', unknown>>,
): void {
  const { from, key, initial, on, holds } = given;
  if (!Array.isArray(from) || from.some((each?: Contract) => !each?.events))
    refuseDeclaration(`${subject} needs "from", a list of contracts`);
  if (!['string', 'function'].includes(typeof key))
    refuseDeclaration(`${subject} needs a "key", a field or a function`);
  if (Object.keys(on ?? {}).length === 0) refuseDeclaration(`${subject} needs a handler in "on"`);
  if (typeof holds !== 'function') refuseDeclaration(`${subject} needs a function "holds"`);
  const found = findNonJson(initial);
  if (found) refuseDeclaration(`${subject} needs an "initial" state that is JSON, without ${found}`);
}

function checkAlways(subject: string, services: Set<string>, settled: unknown): void {
  if (settled) refuseDeclaration(`${subject} has both "always" and "settled": choose one`);
  if (services.size > 1)
    refuseDeclaration(
      `${subject} cannot hold "always", since ${[...services].join(' and ')} commit at different instants: leave it out`,
    );
}

function slugOf(sentence: string): string {
  return (sentence.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? []).join('-');
}
