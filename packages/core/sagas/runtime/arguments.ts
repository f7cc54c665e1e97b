import { Decoder, type KnownMessage, type WireMessage } from '@tradewind/messages/codec.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { messageErrors } from '@tradewind/messages/errors.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { asStored } from '../../parts/own-events.ts';
import type { SagaDefinition, StepDefinition } from '../definition.ts';
import { flowOf, hasTrait } from '../domain/flow.ts';
import { baseOf, positionOf, roundOf, suffixOf, withoutItem } from '../domain/instance.ts';
import { childOf, decisionOf, itemKeyOf, type DoneStep, type Underway } from '../domain/state.ts';
import { answerNamesOf, answersTo } from '../needs.ts';

/** What a function of the declaration gets. */
export interface Arguments {
  input: unknown;
  answers: Record<string, unknown>;
  /** The messages that the function has read. Their conversions have run. */
  sources: KnownMessage[];
  /** Whether an event is among the answers. Its name does not tell, since two services may use the same. */
  has(event: KnownMessage): boolean;
}

/** Makes the arguments of a saga's functions from its state. They are copies, since a change would stay in the cache. */
export class SagaArguments {
  readonly #definition: SagaDefinition;
  readonly #decoder: Decoder;

  constructor(definition: SagaDefinition) {
    this.#definition = definition;
    this.#decoder = new Decoder([definition.input, ...[...definition.steps.values()].flatMap(answersTo)]);
  }

  copyOf(message: WireMessage): unknown {
    return this.eventOf(message).data;
  }

  /** Returns a copy of a stored answer, with its name, at its current version. */
  eventOf({ type, data }: WireMessage): Named {
    return this.#decoder.decode({ type, data: asStored(type, data) });
  }

  /** Returns the input, and the answers of these steps. A step that has run in several rounds gives its last answer. */
  of(saga: Underway, done = saga.done): Arguments {
    const sources: KnownMessage[] = [this.#definition.input];
    const has = ({ definition }: KnownMessage) =>
      lastRounds(done).some(({ answer }) => answer && this.#decoder.find(answer)?.definition.type === definition.type);
    return { input: this.copyOf(saga.input), answers: this.#answersOf(saga, done, sources), sources, has };
  }

  /** Returns the arguments of an instance's `data`, with its round and its item. */
  forData(saga: Underway, instance: string): Arguments & { occasion: object } {
    const { undoes } = this.#stepOf(instance) ?? {};
    const forward = undoes === undefined ? instance : undoes + suffixOf(instance);
    const found = this.of(saga, undoes === undefined ? saga.done : this.#withoutRivals(doneBy(saga, forward), undoes));
    const item = positionOf(instance) === undefined ? undefined : this.#itemOf(saga, forward, found);
    return { ...found, occasion: { round: roundOf(instance), item } };
  }

  /** Leaves out the items of other lists that have the same event as their answer, since they may have the same keys. */
  #withoutRivals(done: DoneStep[], name: string): DoneStep[] {
    const step = this.#stepOf(name);
    if (!step?.list) return done;
    const own = answerNamesOf(step);
    return done.filter((each) => baseOf(each.step) === name || !own.includes(this.#nameOf(each) ?? ''));
  }

  /**
   * Finds an instance's item again. A saga stores only the keys of a list, since the items may have personal fields.
   * @throws CodedError `message-invalid` if `each` no longer returns the item
   */
  #itemOf(saga: Underway, instance: string, { input, sources }: Arguments): unknown {
    const [decision, list] = [decisionOf(saga, withoutItem(instance)), this.#stepOf(instance)?.list];
    if (!decision || !list) return this.#lostItem(saga, instance, sources);
    const position = positionOf(instance) ?? 0;
    const key = decision.items?.[position];
    const answers = this.#answersOf(saga, saga.done.slice(0, decision.known), sources);
    const items = list.each(input, answers, { round: roundOf(instance) }) as unknown[];
    const fits = (at: number) => at < items.length && keyOf(items[at], at, list.by) === key;
    const at = fits(position) ? position : items.findIndex((_, each) => fits(each));
    if (at < 0)
      throw messageErrors.error('message-invalid', `the list of the step ${baseOf(instance)} has lost its item ${key}`);
    return items[at];
  }

  /** A saga that a recovery has recreated knows of an item only what its answer says. */
  #lostItem(saga: Underway, instance: string, sources: KnownMessage[]): unknown {
    const done = saga.done.find(({ step }) => step === instance);
    if (!done?.answer || !this.#decoder.find(done.answer))
      throw messageErrors.error('message-invalid', `the item of the step ${instance} is lost`);
    return this.#valueOf(saga, done, sources);
  }

  #answersOf(saga: Underway, done: DoneStep[], sources: KnownMessage[]): Record<string, unknown> {
    const answers: Record<string, unknown> = {};
    if (done.length === 0 && !saga.plan.flow) return answers;
    const read = (each: DoneStep) => this.#valueOf(saga, each, sources);
    const isItem = ({ step }: DoneStep) => positionOf(step) !== undefined;
    for (const each of lastRounds(done.filter((one) => !isItem(one)))) {
      const name = this.#nameOf(each);
      if (name !== undefined) defineLazily(answers, name, () => read(each));
    }
    for (const name of this.#listAnswersIn(saga)) {
      const items = () => lastRounds(done).filter((each) => isItem(each) && this.#nameOf(each) === name);
      defineLazily(answers, name, () => byKey(saga, items(), read));
    }
    return answers;
  }

  /** Lists the answers that come by item. They exist from the start, and are empty until an item is done. */
  #listAnswersIn({ plan }: Underway): string[] {
    return Object.keys(plan.flow ?? {}).flatMap((name) => {
      const step = this.#stepOf(name);
      return step && step.undoes === undefined && hasTrait(plan, name, 'each') ? answerNamesOf(step) : [];
    });
  }

  #nameOf({ step, answer }: DoneStep): string | undefined {
    if (answer) return this.#decoder.find(answer)?.type;
    const found = this.#stepOf(step);
    return found?.kind === 'child' ? found.name : undefined;
  }

  #valueOf(saga: Underway, { step, answer, reason }: DoneStep, sources: KnownMessage[]): unknown {
    if (!answer) return { id: unscopedId(childOf(saga, step)), ...(reason !== undefined && { cancelledFor: reason }) };
    const known = this.#decoder.find(answer);
    if (known && !sources.includes(known)) sources.push(known);
    return this.copyOf(answer);
  }

  #stepOf(instance: string): StepDefinition | undefined {
    return this.#definition.steps.get(baseOf(instance));
  }
}

/** Returns the key of an item: its field `by`, or the item itself, or else its position. */
export function keyOf(item: unknown, position: number, by: string | undefined): string | undefined {
  const isObject = typeof item === 'object' && item !== null;
  const key = by === undefined ? (isObject ? position : item) : isObject && (item as Record<string, unknown>)[by];
  return typeof key === 'string' || typeof key === 'number' ? String(key) : undefined;
}

/** Returns the steps that the compensation of an instance may know of: none of a later round, and of its own step no other round. */
function doneBy({ plan, done }: Underway, instance: string): DoneStep[] {
  const { within } = flowOf(plan, instance);
  if (within === undefined) return done;
  return done.filter(({ step }) => {
    if (baseOf(step) === baseOf(instance)) return roundOf(step) === roundOf(instance);
    return flowOf(plan, step).within !== within || roundOf(step) <= roundOf(instance);
  });
}

function lastRounds(done: DoneStep[]): DoneStep[] {
  const rounds = done.filter(({ step }) => step.includes('~'));
  if (rounds.length === 0) return done;
  const last = new Map(rounds.map(({ step }) => [baseOf(step), roundOf(step)]));
  return done.filter(({ step }) => roundOf(step) >= (last.get(baseOf(step)) ?? 1));
}

/** Puts the answers of a list under the keys of their items, in the order of the list. Any text can be a key. */
function byKey(saga: Underway, done: DoneStep[], read: (each: DoneStep) => unknown): object {
  const answers = Object.create(null) as object;
  const placed = done.map((each) => ({ each, at: positionOf(each.step) ?? 0 })).sort((a, b) => a.at - b.at);
  const steps = new Map(placed.map(({ each, at }) => [itemKeyOf(saga, each.step) ?? String(at), each]));
  for (const [key, each] of steps) defineLazily(answers, key, () => read(each));
  // A plain object lists the keys that are whole numbers first, and in ascending order.
  const isInOrder = Object.keys(answers).join('\n') === [...steps.keys()].join('\n');
  return isInOrder ? answers : new Proxy(answers, { ownKeys: () => [...steps.keys()] });
}

function defineLazily(target: object, name: string, make: () => unknown): void {
  let value: unknown;
  Object.defineProperty(target, name, { get: () => (value ??= make()), enumerable: true, configurable: true });
}
