import type { CommandType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { checkFieldOfEach } from '@tradewind/messages/named-field.ts';

/** Upper bounds on the calls of a worker, over all processes of its service. */
export interface Bounds {
  /** How many calls may run at the same time. */
  atOnce?: number;
  /** How many calls may begin within any one second. */
  perSecond?: number;
}

type KeyField<Data> = { [Field in keyof Data]-?: Data[Field] extends string | number ? Field : never }[keyof Data];

/** The limits of a worker as they are declared. */
export interface Limits<Data> extends Bounds {
  /**
   * The bounds for each key of each tenant. `by` is a field of the command, or a function of its data. Keys take turns.
   * With `atOnce: 1`, the calls of a key keep their order, and `keep: 'latest'` lets a command replace those that wait before it.
   */
  each?: Bounds & { by: KeyField<Data> | 'tenant' | ((command: Data) => string | number); keep?: 'latest' };
}

/** The limits of a worker without the means to find a key. */
export interface AllBounds extends Bounds {
  each?: Bounds;
}

/** A call of a worker's code, as a simulation sees it. */
export interface WatchedCall {
  /** The worker's queue. */
  worker: string;
  limits: AllBounds | undefined;
  /** The key within the limits. */
  key: string;
  /** The id of the command. */
  id: string;
  correlationId: string;
  isLate: boolean;
  /** Is aborted when the runtime stops waiting for the call. */
  signal: AbortSignal;
}

/** Runs a worker's code for a simulation. `run` settles when that code has returned, even if that is after its deadline. */
export type WatchCall = <Result>(call: WatchedCall, run: () => Promise<Result>) => Promise<Result>;

/**
 * Checks declared limits.
 * @returns the function that finds the key in a command's data, if the limits have keys.
 * @throws CodedError `declaration-invalid`
 */
export function checkLimits<Data>(
  limits: Limits<Data>,
  worker: string,
  command: CommandType,
): ((command: Data) => string) | undefined {
  const { each } = limits;
  const given = [limits.atOnce, limits.perSecond, each?.atOnce, each?.perSecond].filter((n) => n !== undefined);
  if ((given.length === 0 && !each) || given.some((n) => !Number.isInteger(n) || n < 1))
    refuseDeclaration(`the limits of the worker ${worker} need atOnce or perSecond, as whole numbers from 1 on`);
  return each && checkKeys(each, worker, command);
}

function checkKeys<Data>(
  { by, keep, atOnce }: NonNullable<Limits<Data>['each']>,
  worker: string,
  type: CommandType,
): (command: Data) => string {
  if (keep !== undefined && (keep !== 'latest' || atOnce !== 1))
    refuseDeclaration(`limits.each of the worker ${worker} can only have keep: 'latest', and needs atOnce: 1 for that`);
  if (typeof by === 'function') return (command) => String(by(command));
  if (typeof by !== 'string')
    refuseDeclaration(`limits.each of the worker ${worker} needs by: a field of its command, or a function`);
  if (by !== 'tenant') checkFieldOfEach(`limits.each.by of the worker ${worker}`, by, [type]);
  // A command without the field `tenant` has one key for each tenant.
  return (command) => String(command[by as keyof Data]);
}
