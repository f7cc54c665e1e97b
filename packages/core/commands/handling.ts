import type { CommandType, Contract } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';

/** Says which part handles a command. Receipts and records store it, so that a move of the command shows. */
export interface Handling {
  /** `aggregate NAME`, `worker`, `program` or `handler`. All workers of a service count as one part, and so do its handlers. */
  part: string;
  /** The part that had the command before, and whose steps this one can undo. */
  replaces?: string | undefined;
}

/** The fields of a `Part` that show which commands it handles, and how. */
interface HandlingPart {
  readonly handling?: Handling;
  readonly uses?: readonly { kind: string }[];
  needs?(contract: Contract): { handles?: readonly CommandType[] };
}

export const BY_HANDLER: Handling = { part: 'handler' };

/**
 * Validates the option `replaces` of a part.
 * @param allowed the parts whose steps a part of this kind can undo.
 */
export function toHandling(subject: string, part: string, replaces: unknown, allowed: string[]): Handling {
  if (replaces === undefined) return { part };
  if (typeof replaces !== 'string' || !allowed.includes(replaces))
    refuseDeclaration(`replaces of ${subject} must be ${allowed.map((each) => `'${each}'`).join(' or ')}`);
  return { part, replaces };
}

/** Whether each of two parts can undo a step that the other has done. */
export function canUndoFor(one: Handling, other: Handling): boolean {
  return one.part === other.part || one.replaces === other.part || other.replaces === one.part;
}

export function replacesHandler(handling: Handling | undefined): boolean {
  return handling?.replaces === BY_HANDLER.part;
}

/** Returns the handling of each command of a service by its wire type. A hand-written executor has none. */
export function handlingsOf({
  contract,
  parts,
}: {
  contract: Contract;
  parts: readonly HandlingPart[];
}): Map<string, Handling> {
  return new Map(
    parts.flatMap((part) => {
      const handling = part.handling ?? (part.uses?.some(({ kind }) => kind === 'guard') ? undefined : BY_HANDLER);
      const commands = part.needs?.(contract).handles ?? [];
      return handling ? commands.map(({ definition }) => [definition.type, handling] as const) : [];
    }),
  );
}
