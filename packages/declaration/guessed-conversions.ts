import { nameOf, type CommandType, type Contract, type EventType } from '@tradewind/messages/contract.ts';
import { describeGuesses, type NamedSchema } from '@tradewind/messages/conversions.ts';
import type { Part } from './part.ts';

/** Says where a service leaves out a conversion because another function only seems to be the same, a sentence for each. */
export function findGuessedConversions(contract: Contract, parts: readonly Part[]): string[] {
  const needs = new Map(parts.map((part) => [part, part.needs?.(contract)]));
  const inputOf = (part: Part) => {
    const { input } = needs.get(part) ?? {};
    return input ? [{ name: `the input of the ${part.kind} ${part.name}`, schema: input.definition.schema }] : [];
  };
  const events = Object.values(contract.events).map(namedSchemaOf);
  const ofParts = parts.flatMap((part) => {
    const { handles = [], reads = [], sends = [] } = needs.get(part) ?? {};
    const [input, read] = [inputOf(part), reads.map(namedSchemaOf)];
    const made = [...sends.map(namedSchemaOf), ...input, ...(part.uses ?? []).flatMap(inputOf)];
    const forEvents = input.length > 0 ? [...input, ...read] : handles.map(namedSchemaOf);
    return [...describeGuesses(made, [...input, ...read]), ...describeGuesses(events, forEvents)];
  });
  return [...new Set([...describeGuesses(events, Object.values(contract.commands).map(namedSchemaOf)), ...ofParts])];
}

export function namedSchemaOf(message: CommandType | EventType): NamedSchema {
  return { name: nameOf(message), schema: message.definition.schema };
}
