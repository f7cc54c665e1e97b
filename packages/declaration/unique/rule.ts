import { hash } from 'node:crypto';
import { types } from 'node:util';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { isolate } from '../runtime/state/isolation.ts';

type Scalar = string | number | bigint | boolean | Date | null | undefined;

/** The option `unique`. A list is one value that consists of several, such as a row and a seat. */
export type Unique<State> = Record<string, (state: State) => Scalar | readonly Scalar[]>;

/** What the unique values of an aggregate depend on. */
export interface UniqueRules {
  name: string;
  storedAs?: string;
  evolve: Record<string, unknown>;
  snapshots?: string;
  unique?: Unique<unknown>;
}

/** A text for each field of `unique` that has a value. */
export type ByField = Record<string, string>;

/** Refuses a command that would give its aggregate the value of another one. It names neither the value nor its owner. */
export class ValueTaken extends Refusal {
  readonly field: string;

  constructor(aggregate: string, field: string) {
    super('value-taken', `Another ${aggregate} has this ${field}.`);
    this.field = field;
  }
}

/** @throws CodedError `declaration-invalid` */
export function checkUnique(rules: UniqueRules): void {
  const { name, unique } = rules;
  const alike = Object.keys(rules).find((option) => option !== 'unique' && /^uniq/i.test(option));
  if (alike)
    refuseDeclaration(`the aggregate ${name} has the option ${alike}, which guards nothing: did you mean unique?`);
  if (unique === undefined) return;
  const entries = Object.entries(unique ?? {});
  if (Array.isArray(unique) || entries.length === 0 || entries.some(([, each]) => typeof each !== 'function'))
    refuseDeclaration(
      `the aggregate ${name} needs a function for each unique value, as in unique: { email: (state) => state.email }`,
    );
  const odd = entries.find(([field]) => !/^[a-z][\w-]*$/i.test(field) || field in Object.prototype);
  if (odd) refuseDeclaration(`"${odd[0]}" cannot name a unique value of ${name}: use a name such as email`);
}

/** Returns a name for the code that computes the values. A release with another name computes them all again. */
export function ruleIdOf({ unique = {}, evolve, snapshots }: UniqueRules): string {
  const sources = [unique, evolve].map((functions) =>
    Object.entries(functions).map(([name, each]) => [name, String(each).replaceAll(/\s+/g, ' ')]),
  );
  return hash('sha256', JSON.stringify([sources, snapshots]), 'base64url').slice(0, 8);
}

/** Computes the unique values of a state, each as a text. @throws Error if a function throws, or returns an object */
export function valuesOf({ name, unique = {} }: UniqueRules, state: unknown): ByField {
  const values: ByField = {};
  for (const [field, compute] of Object.entries(unique))
    try {
      const text = toText(compute(isolate(state)));
      if (text !== undefined) values[field] = text;
    } catch (cause) {
      throw new Error(`unique.${field} of the aggregate ${name} has failed: ${errorMessage(cause)}`, { cause });
    }
  return values;
}

/** Works like `valuesOf`, but leaves out the fields whose functions fail. */
export function computableValuesOf(rules: UniqueRules, state: unknown): ByField {
  const entries = Object.entries(rules.unique ?? {}).flatMap(([field, compute]) => {
    try {
      return Object.entries(valuesOf({ ...rules, unique: { [field]: compute } }, state));
    } catch {
      return [];
    }
  });
  return Object.fromEntries(entries);
}

function toText(value: unknown): string | undefined {
  const parts: unknown[] = Array.isArray(value) ? value : [value];
  const isAbsent = parts.some((part) => part === undefined || part === null) || parts.every((part) => part === '');
  return isAbsent || value === false ? undefined : JSON.stringify(parts.map(partToText));
}

function partToText(part: unknown): string {
  if (types.isDate(part)) return part.toISOString();
  if (['string', 'number', 'bigint', 'boolean'].includes(typeof part)) return String(part);
  throw new TypeError('it must return a text, a number, a date, or a list of those, and no object or promise');
}
