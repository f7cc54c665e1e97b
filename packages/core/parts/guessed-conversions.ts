import { nameOf, type CommandType, type Contract, type EventType } from '@tradewind/messages/contract.ts';
import { checkNoGuess, type NamedSchema } from '@tradewind/messages/conversions.ts';
import type { Part } from './part.ts';

/** Refuses a service that would leave out a conversion because another function only seems to be the same. */
export function checkConversions(contract: Contract, parts: readonly Part[]): void {
  const needs = new Map(parts.map((part) => [part, part.needs?.(contract)]));
  const inputOf = (part: Part) => {
    const { input } = needs.get(part) ?? {};
    return input ? [{ name: `the input of the ${part.kind} ${part.name}`, schema: input.definition.schema }] : [];
  };
  const events = Object.values(contract.events).map(namedSchemaOf);
  checkNoGuess(events, Object.values(contract.commands).map(namedSchemaOf));
  for (const part of parts) {
    const { handles = [], reads = [], sends = [] } = needs.get(part) ?? {};
    const [input, read] = [inputOf(part), reads.map(namedSchemaOf)];
    const made = [...sends.map(namedSchemaOf), ...input, ...(part.uses ?? []).flatMap(inputOf)];
    const forEvents = input.length > 0 ? [...input, ...read] : handles.map(namedSchemaOf);
    checkNoGuess(made, [...input, ...read]);
    checkNoGuess(events, forEvents);
  }
}

export function namedSchemaOf(message: CommandType | EventType): NamedSchema {
  return { name: nameOf(message), schema: message.definition.schema };
}
