import { PATH_PARAMETER } from './path-template.ts';
import { Problem } from './problem.ts';
import type { RawResponse } from './raw.ts';

/**
 * An operation by method and path template, as in OpenAPI: `/orders/{orderId}`. A last parameter with a plus is a tail,
 * which stands for one or more segments: `/reports/{path+}`.
 */
export interface RoutePattern {
  method: string;
  path: string;
}

export type RouteMatch<T> =
  | { type: 'found'; entry: T; params: Record<string, string> }
  /** The path exists, but not with this method. */
  | { type: 'method'; allow: string[] }
  | { type: 'none' };

/** A segment with a parameter, and the literal texts around that. */
interface Parameter {
  name: string;
  before: string;
  after: string;
}

interface CompiledRoute<T> {
  entry: T;
  segments: string[];
  parameters: (Parameter | undefined)[];
}

/**
 * Finds the operation of a request. Paths match exactly: a trailing slash only if the template has one, no empty or dot
 * segment, no encoded literal; a parameter is percent-decoded and has no slash. So gateway and services always read a path in the same way.
 * If several templates match, the most literal one wins, whatever the method (OpenAPI 3.1, path templating).
 * Templates with a tail come last, the longest first. HEAD counts as GET.
 * @returns a function of method and path, without the query string
 */
export function createRouter<T extends RoutePattern>(
  entries: readonly T[],
): (method: string, path: string) => RouteMatch<T> {
  const byLength = new Map<number, CompiledRoute<T>[]>();
  const compiled = entries
    .map(compile)
    .sort((a, b) => countParameters(a) - countParameters(b) || countAffixes(b) - countAffixes(a));
  const tails = compiled.filter(({ entry }) => hasTail(entry)).sort((a, b) => b.segments.length - a.segments.length);
  for (const each of compiled.filter(({ entry }) => !hasTail(entry))) {
    const peers = byLength.get(each.segments.length) ?? [];
    byLength.set(each.segments.length, [...peers, each]);
  }
  const literal = compiled.filter((each) => countParameters(each) === 0 && each.segments[0] === '');
  const byPath = Map.groupBy(
    literal.map(({ entry }) => entry),
    ({ path }) => path,
  );
  return (method, path) => {
    const wanted = method === 'HEAD' ? 'GET' : method;
    const entry = byPath.get(path)?.find((each) => each.method === wanted);
    if (entry) return { type: 'found', entry, params: {} };
    const segments = path.split('/');
    if (segments[0] !== '') return { type: 'none' };
    const match = findRoute(byLength.get(segments.length) ?? [], wanted, segments);
    return match.type === 'none' ? findRoute(tails, wanted, segments) : match;
  };
}

export function hasTail({ path }: Pick<RoutePattern, 'path'>): boolean {
  return path.endsWith('+}');
}

/** Splits a request target into its path and its query string, without the question mark. */
export function splitTarget(target: string): { path: string; query: string } {
  const mark = target.indexOf('?');
  return mark < 0 ? { path: target, query: '' } : { path: target.slice(0, mark), query: target.slice(mark + 1) };
}

/**
 * Answers a request that has no route: OPTIONS with the methods of the resource, any other with a problem.
 * @throws Problem `route-unknown` · `method-not-allowed`
 */
export async function answerUnrouted<T>(
  match: Exclude<RouteMatch<T>, { type: 'found' }>,
  method: string,
): Promise<RawResponse> {
  if (match.type === 'none') throw new Problem('route-unknown', 'No such resource.');
  const headers = { allow: match.allow.join(', ') };
  if (method === 'OPTIONS') return { status: 204, headers, body: '' };
  throw new Problem('method-not-allowed', `This resource has no ${method.slice(0, 20)}.`, { headers });
}

function findRoute<T extends RoutePattern>(
  candidates: CompiledRoute<T>[],
  method: string,
  segments: string[],
): RouteMatch<T> {
  let resource: { path: string; params: Record<string, string> } | undefined;
  const methods: string[] = [];
  for (const candidate of candidates) {
    const { entry } = candidate;
    if (!resource) {
      const params = matchSegments(candidate, segments);
      if (params) resource = { path: entry.path, params };
    }
    if (entry.path !== resource?.path) continue;
    if (entry.method === method) return { type: 'found', entry, params: resource.params };
    methods.push(entry.method);
  }
  const allow = new Set(methods);
  if (allow.size) allow.add('OPTIONS');
  if (allow.has('GET')) allow.add('HEAD');
  return allow.size ? { type: 'method', allow: [...allow].sort() } : { type: 'none' };
}

function compile<T extends RoutePattern>(entry: T): CompiledRoute<T> {
  const segments = entry.path.split('/');
  const parameters = segments.map((segment) => {
    const [before = '', name, after = ''] = segment.split(PATH_PARAMETER);
    return name === undefined ? undefined : { name, before, after };
  });
  return { entry, segments, parameters };
}

function countParameters<T>({ parameters }: CompiledRoute<T>): number {
  return parameters.filter((each) => each !== undefined).length;
}

/** Counts the literal characters beside parameters, as in `{id}:cancel`. */
function countAffixes<T>({ parameters }: CompiledRoute<T>): number {
  return parameters.reduce((sum, each) => sum + (each ? each.before.length + each.after.length : 0), 0);
}

function matchSegments<T>(
  { segments, parameters }: CompiledRoute<T>,
  actual: string[],
): Record<string, string> | undefined {
  if (actual.length < segments.length) return undefined;
  for (let index = 0; index < parameters.length; index += 1)
    if (parameters[index] === undefined && segments[index] !== actual[index]) return undefined;
  return readParameters(parameters, actual);
}

function readParameters(parameters: (Parameter | undefined)[], actual: string[]): Record<string, string> | undefined {
  const params: Record<string, string> = {};
  for (let index = 0; index < actual.length; index += 1) {
    const inTail = index >= parameters.length;
    const parameter = inTail ? parameters.at(-1) : parameters[index];
    if (parameter === undefined) continue;
    const value = decodeParameter(withoutAffixes(actual[index] ?? '', parameter));
    if (value === undefined) return undefined;
    params[parameter.name] = inTail ? `${params[parameter.name]}/${value}` : value;
  }
  return params;
}

/** Returns the text of a parameter in its segment; empty if the segment does not fit. */
function withoutAffixes(segment: string, { before, after }: Parameter): string {
  const fits = segment.length > before.length + after.length && segment.startsWith(before) && segment.endsWith(after);
  return fits ? segment.slice(before.length, segment.length - after.length) : '';
}

/** Decodes a path parameter; undefined if it is empty, a dot segment, has an encoded slash, or is wrongly encoded. */
function decodeParameter(text: string): string | undefined {
  try {
    const value = text.includes('%') ? decodeURIComponent(text) : text;
    return value === '' || value === '.' || value === '..' || /[/\\]/.test(value) ? undefined : value;
  } catch {
    return undefined;
  }
}
