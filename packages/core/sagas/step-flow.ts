import type { EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import type { CommandStep, StepDefinition, StepFunction } from './definition.ts';
import type { Trait } from './domain/events.ts';

/** The options that make a step more than a point on a straight line, with their types removed. */
export interface FlowOptions {
  when?: unknown;
  tolerated?: unknown;
  each?: unknown;
  by?: string;
  atOnce?: number;
  key?: string;
}

/** The most items of a list that run at once. The saga's timer names each of them. */
const MAX_AT_ONCE = 100;

/**
 * Refuses unknown options. Node.js runs a file whatever its types say, and a misspelt option would silently change the
 * saga.
 */
export function checkOptions(what: string, options: object, known: string): void {
  const unknown = Object.keys(options).find((option) => !known.split(' ').includes(option));
  if (unknown) refuseDeclaration(`${what} has the option ${unknown}: there are ${known.replaceAll(' ', ', ')}`);
}

/** The data of a step without `data`: the saga's input, with the fields of the item. */
export function defaultData(input: unknown, _: unknown, { item }: { item?: unknown } = {}): unknown {
  return typeof item === 'object' ? { ...(input as object), ...item } : input;
}

/**
 * Says who chooses the customer that a step's command names. The step's own function may name somebody else on purpose, as a
 * transfer does. The function of a list may do that too, or pass on the items that the caller has sent, so it is unclear.
 */
export function chooserOf({ data, list }: Pick<CommandStep, 'data' | 'list'>): 'caller' | 'step' | 'unclear' {
  if (data === defaultData) return 'caller';
  return list === undefined ? 'step' : 'unclear';
}

export function functionOf(what: string, option: string, value: unknown): StepFunction<unknown> {
  if (typeof value !== 'function' || isEvent(value)) refuseDeclaration(`${what} needs a function as ${option}`);
  // A promise would count as a condition that holds.
  if (Object.prototype.toString.call(value) === '[object AsyncFunction]')
    refuseDeclaration(`${what} cannot wait for an async function: let a step before it fetch what it needs`);
  return value as StepFunction<unknown>;
}

/** Checks a condition. It is a function, or an event that must be among the answers. */
export function conditionOf(what: string, option: string, condition: unknown): StepFunction<unknown> | EventType {
  return isEvent(condition) ? condition : functionOf(what, `${option}, or an event`, condition);
}

export function isEvent(value: unknown): value is EventType {
  return (value as EventType | undefined)?.kind === 'event';
}

/** Checks the options of a step's flow, and returns the fields of its definition. */
export function flowingOf(what: string, options: FlowOptions, due?: StepDefinition['due']) {
  const when = options.when === undefined ? undefined : conditionOf(what, 'when', options.when);
  const list = listOf(what, options);
  const has = { when, tolerated: [options.tolerated ?? []].flat().some(Boolean), each: list, date: due };
  const traits = Object.entries(has).flatMap(([trait, is]) => (is ? [trait as Trait] : []));
  return { traits, ...(when && { when }), ...(list && { list }), ...(due && { due }) };
}

function listOf(what: string, { each, by, atOnce, key }: FlowOptions): StepDefinition['list'] {
  if (each === undefined) {
    if ((by ?? atOnce) !== undefined) refuseDeclaration(`${what} has by or atOnce, which need a list from each`);
    return undefined;
  }
  if (key !== undefined)
    refuseDeclaration(`${what} has a list, so the option key cannot tell its answers apart: use a child saga`);
  return {
    each: functionOf(what, 'each', each),
    ...(by !== undefined && { by }),
    atOnce: countOf(what, 'atOnce', atOnce ?? 1, MAX_AT_ONCE),
  };
}

export function countOf(what: string, option: string, count: number, most: number): number {
  if (!Number.isInteger(count) || count < 1 || count > most)
    refuseDeclaration(`${what} needs ${option} from 1 to ${most}`);
  return count;
}
