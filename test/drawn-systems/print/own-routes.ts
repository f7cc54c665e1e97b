import type { Access, Aggregate, Saga } from '../design/design.ts';
import { code, toSource, type Options } from './code.ts';
import type { Printer } from './printer.ts';
import { whoMayCall } from './routes.ts';

const ACCEPTS = { answers: { 202: code('null') }, answer: code('() => ({ status: 202 })') };

/** Prints the routes of an aggregate with `route`. They take what `post` would, and answer with its trail. */
export function printOwnRoutes(printer: Printer, part: Aggregate): string[] {
  const { name } = part;
  const answers = { 200: code('z.object({ count: z.int(), trail: z.array(z.string()) })') };
  const body = '{ count: state.count, trail: [...state.trail] }';
  const isChecked = part.access?.who === 'rule';
  const check = `const state = (await use(${name}).load(body.${part.id}))?.state;
    if ([body, state ?? body].some(({ customerId }) => customerId !== caller.id)) throw new Problem('forbidden', 'Not yours.');`;
  const write = (verb: 'Do' | 'Undo') =>
    printOwnRoute(printer, part, `POST /${name}/${verb.toLowerCase()}`, {
      ...writingOptions(printer),
      conditional: printer.extra('route.conditional', false),
      refusals: printer.extra('route.refusals', code(`{ 'amount-disliked': 409 }`)),
      answers,
      write: code(
        isChecked
          ? `async ({ body, caller }, { use }) => { ${check} return ${printer.message(verb, name)}(body); }`
          : `({ body }) => ${printer.message(verb, name)}(body)`,
      ),
      answer: code(`({ state, version }) => ({ status: 200, body: ${body}, version })`),
    });
  const read = printOwnRoute(printer, part, `GET /${name}/{id}`, {
    params: printer.extra('route.params', code('z.object({ id: z.string() })')),
    answers: { ...answers, 404: code('null') },
    read: code(`async ({ params${isChecked ? ', caller' : ''} }, { use }) => {
      const state = (await use(${name}).load(params.id))?.state;
      return state${isChecked ? '?.customerId === caller.id' : ''} ? { status: 200, body: ${body} } : { status: 404 };
    }`),
  });
  return [write('Do'), write('Undo'), read];
}

/** Prints the route that starts a saga, or cancels it, with `route`. */
export function printOwnSagaRoute(printer: Printer, part: Saga, does: 'do' | 'cancel'): string {
  const { name } = part;
  const owned = withOwnerForRule(part);
  return does === 'do'
    ? printOwnRoute(printer, owned, `POST /${name}/do`, {
        ...writingOptions(printer),
        write: code(`({ body }) => ({ start: ${name}, input: body })`),
        answers: { 200: code('z.object({ outcome: z.string() })'), 202: code('null') },
        answer: code('({ outcome }) => (outcome ? { status: 200, body: { outcome } } : { status: 202 })'),
      })
    : printOwnRoute(printer, owned, `POST /${name}/{id}/cancel`, {
        write: code(`({ params }) => ({ cancel: ${name}, id: params.id })`),
        ...ACCEPTS,
      });
}

export function printOwnReplyRoute(printer: Printer, part: Saga): string {
  const { name } = part;
  return printOwnRoute(printer, withOwnerForRule(part), `POST /${name}/{caseId}/reply`, {
    body: code('order.omit({ caseId: true })'),
    write: code(
      `({ params, body }) => ({ reply: ${name}, event: ${printer.message('Replied', name)}({ ...params, ...body }) })`,
    ),
    ...ACCEPTS,
  });
}

/** A rule is a function of the declared routes, so those of `route` have an owner in its place. */
function withOwnerForRule({ name, access }: Saga): { name: string; access?: Access } {
  return { name, access: access?.who === 'rule' ? { who: 'owner' } : access };
}

function writingOptions(printer: Printer): Options {
  return {
    body: code('order'),
    bodyLimit: printer.extra('route.bodyLimit', 4_096),
    key: printer.extra('route.key', 'required'),
  };
}

function printOwnRoute(
  printer: Printer,
  { name, access }: { name: string; access?: Access },
  line: string,
  options: Options,
): string {
  const [method, path] = line.split(' ');
  const all = printer.options('route', {
    uses: [code(name)],
    ...(access?.who === 'rule' ? { roles: ['customer'], checksCaller: true } : access && whoMayCall(access)),
    operationId: printer.extra('route.operationId', line.toLowerCase().replaceAll(/\W/g, '')),
    ...options,
  });
  return `route('${method}', '${path}', ${toSource(all)})`;
}
