import type { Access } from '../design/design.ts';
import { SECRET } from '../design/visits.ts';
import { code, toSource, type Options } from './code.ts';
import type { Printer } from './printer.ts';

interface Route {
  path: string;
  target: string;
  access: Access | undefined;
  /** The fields that it shows if it lists them. A route without them answers with no data. */
  shown?: string[];
  /** The rule that keeps each customer to their own data. A route without one has `owner` in its place. */
  rule?: string;
  takesData?: true;
}

export const OWN_THING = '(caller, thing) => caller.id === thing.customerId';

export function printRoute(printer: Printer, method: 'post' | 'get', route: Route): string {
  const { path, target, access, shown, takesData } = route;
  const options = access && {
    ...whoMayCall(access, route.rule),
    ...(takesData && fieldsTaken(printer, access)),
    shows: shown && (access.listsShown ? shown : 'all'),
  };
  return `${method}('${path}', ${target}, ${toSource(printer.options(method, options ?? {}))})`;
}

/** Prints the route by which an operator sees all of a part when a run has ended. */
export function printInspection(name: string, parameter = '/{id}'): string {
  return `get('/inspect/${name}${parameter}', ${name})`;
}

export function whoMayCall({ who }: Access, rule?: string): Options {
  if (who === 'rule' && rule) return { roles: ['customer'], allow: code(rule) };
  if (who === 'owner' || who === 'rule') return { owner: 'customerId' };
  return { roles: { shared: ['customer'], staff: ['clerk'], everybody: [] }[who], shared: true };
}

function fieldsTaken(printer: Printer, { listsTaken }: Access): Options {
  if (!listsTaken) return { takes: 'all' };
  const optional = [printer.design.personal && 'note', printer.discount].filter((field) => field !== undefined);
  return {
    takes: ['caseId', 'thingId', 'customerId', 'amount', 'mark', 'path', ...optional],
    fixed: { secret: `${SECRET}-fixed` },
  };
}
