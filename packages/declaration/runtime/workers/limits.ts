import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { scopedText } from '@tradewind/messages/tenant.ts';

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
  /** The bounds for each key of each tenant. `by` is a field of the command, or a function of its data. */
  each?: Bounds & { by: KeyField<Data> | 'tenant' | ((command: Data) => string | number) };
}

/** The limits of a worker without the means to find a key. */
export interface AllBounds extends Bounds {
  each?: Bounds;
}

/** Is told that a call of a worker with limits begins. The function that it returns is told of the call's end. */
export type WatchCall = (call: { worker: string; limits: AllBounds; key: string }) => () => void;

/** The calls of one key in one process. A worker without keys has the key `''`. */
export interface Line {
  key: string;
  running: number;
  /** The calls that began less than a second ago, or are about to begin. */
  recent: number;
  waiting: number;
  /** Lines that wait are served in the order of this number. */
  turn: number;
}

/** The span of `perSecond`. */
export const WINDOW_MS = 1_000;

/**
 * Checks declared limits.
 * @returns the function that finds the key in a command's data.
 * @throws CodedError `declaration-invalid`
 */
export function checkLimits<Data>(
  limits: Limits<Data>,
  worker: string,
): (command: Data, tenant?: string, hasTenants?: boolean) => string {
  const { each } = limits;
  const given = [limits.atOnce, limits.perSecond, each?.atOnce, each?.perSecond].filter((n) => n !== undefined);
  if (given.length === 0 || given.some((n) => !Number.isInteger(n) || n < 1))
    refuseDeclaration(`the limits of the worker ${worker} need atOnce or perSecond, as whole numbers from 1 on`);
  if (!each) return () => '';
  const { by } = each;
  if (typeof by === 'function')
    return (command, tenant, hasTenants = false) => scopedText(tenant, String(by(command)), hasTenants);
  if (typeof by !== 'string')
    refuseDeclaration(`limits.each of the worker ${worker} needs by: a field of its command, or a function`);
  // A command without the field `tenant` has one key for each tenant.
  return (command, tenant, hasTenants = false) => scopedText(tenant, String(command[by as keyof Data]), hasTenants);
}

/**
 * Deals the free capacity to the lines of all processes, one call for each line in turn. Every process computes this
 * and takes only its own part, so the process that frees a slot has no advantage.
 * @param lines in the same order for every process, since that decides between equal turns.
 * @returns a line for each call that may begin.
 */
export function deal(lines: readonly Line[], limits: AllBounds): Line[] {
  const dealt: Line[] = [];
  const hasRoom = ({ atOnce = Infinity, perSecond = Infinity }: Bounds, counts: (line: Line) => boolean) => {
    const [counted, added] = [lines.filter(counts), dealt.filter(counts).length];
    return sum(counted, 'running') + added < atOnce && sum(counted, 'recent') + added < perSecond;
  };
  let next = lines.filter(({ waiting }) => waiting > 0).sort((a, b) => a.turn - b.turn);
  for (let round = 1; next.length > 0; round += 1) {
    const served = dealt.length;
    for (const line of next)
      if (hasRoom(limits, () => true) && hasRoom(limits.each ?? {}, ({ key }) => key === line.key)) dealt.push(line);
    next = dealt.slice(served).filter(({ waiting }) => waiting > round);
  }
  return dealt;
}

export function sum(lines: readonly Line[], field: 'running' | 'recent' | 'waiting'): number {
  return lines.reduce((total, line) => total + line[field], 0);
}
