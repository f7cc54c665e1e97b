import { hash } from 'node:crypto';
import { nameOf, type EventType } from '@tradewind/messages/contract.ts';
import { fieldsRenamedBy } from '@tradewind/messages/renamed.ts';
import { fieldsAddedBy, fieldsNamedIn } from './added-fields.ts';
import { lineOf, printOfData, printOfFunction, type Print } from './function-print.ts';
import type { Code } from './syntax.ts';

/** One function or option that decides what is derived from events. */
export interface Ingredient {
  /** The name under which its print is stored. */
  id: string;
  /** How a message names it, such as `its handler for sales.Sold`. */
  label: string;
  print: Print;
  /** The wire type of the only event that it concerns, if there is one. */
  event?: string;
}

/**
 * Lists the handlers of some events, and the upcasters through which the handlers get them.
 * @param readers is given to leave out each upcaster that only adds fields which nothing names. It has the functions and the
 * names of fields that may read an event besides its handler.
 */
export function ingredientsOfHandlers(
  handlers: readonly { event: EventType; handle: Code }[],
  readers?: readonly (Code | string)[],
): Ingredient[] {
  return handlers.flatMap(({ event, handle }) => {
    const { type, upcasters, versions } = event.definition;
    const matters = (upcast: Code, at: number) => {
      const added = readers && (fieldsRenamedBy(upcast) ?? fieldsAddedBy(upcast, versions[at]));
      const later = upcasters.slice(at + 1);
      return !added || added.some((field) => [handle, ...later, ...readers].some((each) => names(each, field)));
    };
    const ofUpcaster = (upcast: Code, at: number): Ingredient => ({
      id: `${type}.v${at + 2}`,
      label: `the upcaster to version ${at + 2} of ${nameOf(event)}`,
      print: printOfFunction(upcast),
      event: type,
    });
    return [
      { id: type, label: `its handler for ${nameOf(event)}`, print: printOfFunction(handle), event: type },
      ...upcasters.flatMap((upcast, at) => (matters(upcast, at) ? ofUpcaster(upcast, at) : [])),
    ];
  });
}

function names(reader: Code | string, field: string): boolean {
  return isCode(reader) ? fieldsNamedIn(reader).has(field) : reader === field;
}

/** Describes an option whose value is a function or JSON. */
export function ingredientOfOption(name: string, value: Code | string | object): Ingredient {
  return { id: name, label: `its ${name}`, print: isCode(value) ? printOfFunction(value) : printOfData(value) };
}

/** Returns one digest of all ingredients, for what is simply derived again after a change. */
export function digestOf(ingredients: Ingredient[]): string {
  const lines = ingredients.map(({ id, print }) => `${id} ${lineOf(print)}`);
  return hash('sha256', lines.sort().join('\n'), 'base64url').slice(0, 16);
}

function isCode(value: unknown): value is Code {
  return typeof value === 'function';
}
