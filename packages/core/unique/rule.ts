import { hash } from 'node:crypto';
import { types } from 'node:util';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { lineOf, printOfFunction } from '../parts/code/function-print.ts';
import type { Code } from '../parts/code/syntax.ts';
import { isolate } from '../state/isolation.ts';
import { keyAcrossTenants } from './keys.ts';

type Scalar = string | number | bigint | boolean | Date | null | undefined;

/** Computes a unique value. A list is one value that consists of several, such as a row and a seat. */
type Compute<State> = (state: State) => Scalar | readonly Scalar[];

/** An entry of `unique` with options. */
interface UniqueEntry<State> {
  value: Compute<State>;
  /** Raise it when an upcaster or a library changes the values: the next start computes them all again. Default 1. */
  version?: number;
  /** Whether only one aggregate of all tenants may have the value. A refusal does not say whose it is. */
  acrossTenants?: boolean;
}

/** The option `unique`. */
export type Unique<State> = Record<string, Compute<State> | UniqueEntry<State>>;

/** What the unique values of an aggregate depend on. */
export interface UniqueRules {
  name: string;
  storedAs?: string;
  evolve: Record<string, unknown>;
  snapshots?: string;
  unique?: Unique<unknown>;
}

/** A text for each key of each field of `unique` that has a value: see keys.ts. */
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
  if (
    Array.isArray(unique) ||
    entries.length === 0 ||
    entries.some(([, each]) => typeof toEntry(each)?.value !== 'function')
  )
    refuseDeclaration(
      `the aggregate ${name} needs a function for each unique value, as in unique: { email: (state) => state.email }`,
    );
  const odd = entries.find(([field]) => !/^[a-z][\w-]*$/i.test(field) || field in Object.prototype);
  if (odd) refuseDeclaration(`"${odd[0]}" cannot name a unique value of ${name}: use a name such as email`);
  for (const [field, each] of entries) checkEntry(`unique.${field} of the aggregate ${name}`, toEntry(each));
}

function checkEntry(subject: string, entry: UniqueEntry<unknown>): void {
  const { version = 1, acrossTenants = false } = entry;
  const unknown = Object.keys(entry).find((option) => !['value', 'version', 'acrossTenants'].includes(option));
  if (unknown) refuseDeclaration(`${subject} has the option ${unknown}: there are value, version and acrossTenants`);
  if (!Number.isSafeInteger(version) || version < 1)
    refuseDeclaration(`the version of ${subject} must be a whole number from 1 on`);
  if (typeof acrossTenants !== 'boolean') refuseDeclaration(`acrossTenants of ${subject} must be true or false`);
}

function toEntry(declared: Unique<unknown>[string]): UniqueEntry<unknown> {
  return typeof declared === 'function' ? { value: declared } : declared;
}

/** Lists the entries of `unique`, each with the keys under which its value is reserved. */
export function entriesOf({ unique = {} }: UniqueRules): (UniqueEntry<unknown> & { field: string; keys: string[] })[] {
  return Object.entries(unique).map(([field, declared]) => {
    const entry = toEntry(declared);
    return { ...entry, field, keys: entry.acrossTenants ? [field, keyAcrossTenants(field)] : [field] };
  });
}

/** Describes the option `unique` as data. Default options are left out, since stored rule ids are hashes of this. */
export function describeUnique(rules: UniqueRules): unknown[] {
  return entriesOf(rules).map(({ field, value, version = 1, acrossTenants = false }) => [
    field,
    sourceOf(value),
    ...(version > 1 || acrossTenants ? [version, acrossTenants] : []),
  ]);
}

function sourceOf(code: unknown): string {
  return String(code).replaceAll(/\s+/g, ' ');
}

/** Returns a name for the code that computes the values. A release with another name computes them all again. */
export function ruleIdOf(rules: UniqueRules): string {
  const { evolve, snapshots } = rules;
  const sources = [describeUnique(rules), Object.entries(evolve).map(([name, each]) => [name, sourceOf(each)])];
  const prints = [...entriesOf(rules).map(({ value }) => value), ...Object.values(evolve)].map((each) =>
    printOfFunction(each as Code),
  );
  // Stored rule ids stay valid for code that takes nothing from outside.
  const reached = prints.filter(({ members }) => members.length > 0).map(lineOf);
  return hash('sha256', JSON.stringify([sources, snapshots, ...reached]), 'base64url').slice(0, 8);
}

/** Computes the unique values of a state, each as a text. @throws Error if a function throws, or returns an object */
export function valuesOf(rules: UniqueRules, state: unknown): ByField {
  const values: ByField = {};
  for (const { field, keys, value: compute } of entriesOf(rules))
    try {
      const text = toText(compute(isolate(state)));
      if (text !== undefined) Object.assign(values, Object.fromEntries(keys.map((key) => [key, text])));
    } catch (cause) {
      throw new Error(`unique.${field} of the aggregate ${rules.name} has failed: ${errorMessage(cause)}`, { cause });
    }
  return values;
}

/** Works like `valuesOf`, but leaves out the fields whose functions fail. */
export function computableValuesOf(rules: UniqueRules, state: unknown): ByField {
  const entries = Object.entries(rules.unique ?? {}).flatMap(([field, entry]) => {
    try {
      return Object.entries(valuesOf({ ...rules, unique: { [field]: entry } }, state));
    } catch {
      return [];
    }
  });
  return Object.fromEntries(entries);
}

/** Returns the text under which a value is reserved; undefined if it counts as no value. */
export function toText(value: unknown): string | undefined {
  const parts: unknown[] = Array.isArray(value) ? value : [value];
  const isAbsent = parts.some((part) => part === undefined || part === null) || parts.every((part) => part === '');
  return isAbsent || value === false ? undefined : JSON.stringify(parts.map(partToText));
}

function partToText(part: unknown): string {
  if (types.isDate(part)) return part.toISOString();
  if (['string', 'number', 'bigint', 'boolean'].includes(typeof part)) return String(part);
  throw new TypeError('it must return a text, a number, a date, or a list of those, and no object or promise');
}
