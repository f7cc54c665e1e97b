import { z } from 'zod';
import { nameOf, type CommandType, type EventType } from './contract.ts';
import { refuseDeclaration } from './declaration-error.ts';
import { askIfMeant, findNearNames } from './near-names.ts';

type Message = EventType | CommandType;

/**
 * Checks an option that names a field which each of some messages must have. Node.js runs a file whatever its types say, and a
 * misspelt field would be read as `undefined`.
 * @param option such as `the key of the view status`.
 * @throws CodedError `declaration-invalid`
 */
export function checkFieldOfEach(option: string, field: string, messages: readonly Message[]): void {
  const lacking = messages.find((message) => !mayHaveField(message, field));
  if (lacking) refuseDeclaration(`${option} is ${field}, which ${nameOf(lacking)} lacks.${suggest(field, [lacking])}`);
}

/** Is like `checkFieldOfEach`, for an option that applies only to those messages that have the field. */
export function checkFieldOfSome(option: string, field: string, messages: readonly Message[]): void {
  if (messages.length === 0 || messages.some((message) => mayHaveField(message, field))) return;
  refuseDeclaration(`${option} is ${field}, which none of its messages has.${suggest(field, messages)}`);
}

/** Returns the fields of a message; undefined if its schema does not list them all. */
function fieldsOf({ definition: { schema } }: Message): string[] | undefined {
  if (!(schema instanceof z.ZodObject)) return undefined;
  const { catchall } = schema.def;
  return catchall === undefined || catchall instanceof z.ZodNever ? Object.keys(schema.shape) : undefined;
}

export function mayHaveField(message: Message, field: string): boolean {
  return fieldsOf(message)?.includes(field) ?? true;
}

function suggest(field: string, messages: readonly Message[]): string {
  return askIfMeant(
    findNearNames(
      field,
      messages.flatMap((message) => fieldsOf(message) ?? []),
    ),
  );
}
