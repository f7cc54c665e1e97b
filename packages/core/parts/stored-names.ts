import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { z } from 'zod';

/** The option by which an aggregate, saga, view or port keeps its data under a new name. */
export interface Renamable {
  /** The name that it had when its data was first stored. The data stays under that name, so keep this for good. */
  readonly formerly?: string;
}

/** Settings of every service that has an event store or a view. */
export const orphansConfig = {
  ON_ORPHANED_DATA: z
    .enum(['refuse', 'serve'])
    .default('refuse')
    .describe(
      'What the start does if the declaration would miss or misread stored data, as after a renamed aggregate. With `serve` it only warns',
    ),
};

/**
 * Validates the option `formerly` of a part.
 * @returns the name under which the part stores its data
 */
export function toStoredName(kind: string, name: string, { formerly }: Renamable): string {
  if (formerly !== undefined) checkName(`what the ${kind} ${name} was formerly`, formerly);
  return formerly ?? name;
}

/** Returns the name under which a part stores its data. */
export function storedNameOf({ name = '', storedAs = name }: { name?: string; storedAs?: string }): string {
  return storedAs;
}

/**
 * Validates the option `abandoned` of a service or a system.
 * @param inUse the names under which it stores data.
 */
export function checkAbandoned(owner: string, abandoned: readonly string[] = [], inUse: string[]): void {
  if (!Array.isArray(abandoned) || abandoned.some((each) => typeof each !== 'string'))
    refuseDeclaration(`the option abandoned of ${owner} must be a list of names`);
  const used = abandoned.find((name) => inUse.includes(name));
  if (used) refuseDeclaration(`${owner} lists ${used} as abandoned, but still uses the data of that name`);
}

/** Returns the code by which a service gives up the data of a part or a message. */
export function abandonPart(name: string): string {
  return `service(contract, parts, { abandoned: ['${name}'] })`;
}

/** Returns the code by which a system gives up the data of a service. */
export function abandonService(name: string): string {
  return `system(name, { services, abandoned: ['${name}'] })`;
}
