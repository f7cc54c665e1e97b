import type { Access, Aggregate } from '../design/design.ts';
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

function whoMayCall({ who }: Access, rule?: string): Options {
  if (who === 'rule' && rule) return { roles: ['customer'], allow: code(rule) };
  if (who === 'owner' || who === 'rule') return { owner: 'customerId' };
  return { roles: { shared: ['customer'], staff: ['clerk'], everybody: [] }[who], shared: true };
}

function fieldsTaken(printer: Printer, { listsTaken }: Access): Options {
  if (!listsTaken) return { takes: 'all' };
  const optional = [printer.design.personal && 'note', printer.discount].filter((field) => field !== undefined);
  return {
    takes: ['caseId', 'thingId', 'customerId', 'amount', 'mark', 'path', ...optional],
    fixed: { secret: 'staff-only-fixed' },
  };
}

/** Prints the routes of an aggregate with `route`. They take and answer what `post` and `get` would, but for the secret. */
export function printOwnRoutes(printer: Printer, { name, access }: Aggregate): string[] {
  const common = { uses: [code(name)], ...(access && whoMayCall(access)) };
  const answers = { 200: code('z.object({ count: z.int(), trail: z.array(z.string()) })') };
  const body = '{ count: state.count, trail: [...state.trail] }';
  const print = (method: string, path: string, options: Options) => {
    const operationId = printer.extra('route.operationId', (method + path).toLowerCase().replaceAll(/\W/g, ''));
    return `route('${method}', '${path}', ${toSource(printer.options('route', { ...common, operationId, ...options }))})`;
  };
  const write = (verb: 'Do' | 'Undo') =>
    print('POST', `/${name}/${verb.toLowerCase()}`, {
      body: code('order'),
      bodyLimit: printer.extra('route.bodyLimit', 4_096),
      key: printer.extra('route.key', 'required'),
      conditional: printer.extra('route.conditional', false),
      refusals: printer.extra('route.refusals', code(`{ 'amount-disliked': 409 }`)),
      answers,
      write: code(`({ body }) => ${printer.message(verb, name)}(body)`),
      answer: code(`({ state, version }) => ({ status: 200, body: ${body}, version })`),
    });
  const read = print('GET', `/${name}/{id}`, {
    params: printer.extra('route.params', code('z.object({ id: z.string() })')),
    answers: { ...answers, 404: code('null') },
    read: code(`async ({ params }, { use }) => {
      const state = (await use(${name}).load(params.id))?.state;
      return state ? { status: 200, body: ${body} } : { status: 404 };
    }`),
  });
  return [write('Do'), write('Undo'), read];
}
