import { serveInMemory } from '@tradewind/chassis/http/express/serve-in-memory.ts';
import type { ProblemKinds } from '@tradewind/chassis/http/problem.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { RequestHandler } from 'express';
import { checkExposure, OWN_CHECK } from '../../http/exposure.ts';
import { operationIdOf, toRouteSpec, type RouteOptions } from '../../http/route.ts';
import { NEEDS, type Needs, type Part, type PartContext } from '../../parts/part.ts';

export { callerOf } from '@tradewind/chassis/http/express/serve-in-memory.ts';

const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'] as const;

interface RouterOptions extends Omit<RouteOptions, 'owner'>, Needs {
  /** In the place of `shared`: says that the router keeps each caller to their own data, by `callerOf(request)`. */
  checksCaller?: boolean;
  uses?: readonly Part[];
  /** Says that the router keeps tenants apart, by the `tenant` of `callerOf(request)`. Views and aggregates do so by themselves. */
  tenanted?: boolean;
  /** Further request headers that the gateway passes on, such as `cookie`. */
  headers?: readonly string[];
  /** The codes of the `Problem`s and `Refusal`s that the router throws, besides the general ones. */
  problems?: ProblemKinds;
}

const OPTIONS: KnownOptions<RouterOptions> = {
  ...NEEDS,
  roles: 'guard',
  shared: 'plain',
  checksCaller: 'plain',
  tenanted: 'plain',
  summary: 'plain',
  bodyLimit: 'plain',
  uses: 'plain',
  problems: 'plain',
  headers: 'plain',
};

type CreateRouter = (context: PartContext) => RequestHandler;

/**
 * Declares an Express router that answers a path and all beneath it. It becomes ordinary routes, so the gateway checks
 * the token and the service checks the role before it runs. `callerOf(request)` says who calls.
 */
export function router(path: string, create: CreateRouter, options: RouterOptions & { store: true }): Part<undefined>;
export function router(path: string, create: CreateRouter, options?: RouterOptions): Part<undefined, never>;
export function router(path: string, create: CreateRouter, options: RouterOptions = {}): Part<undefined> {
  const {
    uses = [],
    problems = {},
    summary = 'Answered by an Express router.',
    roles: given,
    tenanted = false,
    bodyLimit,
    headers,
    shared = false,
    checksCaller,
    ...needs
  } = options;
  const spec = toRouteSpec('get', path, { shared, ...(given && { roles: given }) });
  const { roles } = spec;
  checkPrefix(spec);
  const doubts = reviewOptions(`the router ${path}`, options, { ...OPTIONS, owner: 'guard', allow: 'guard' });
  const unkept = ['owner', 'allow'].find((guard) => guard in options);
  if (unkept) refuseDeclaration(`the router ${path} can have no ${unkept}: check callerOf(request) in it`);
  checkExposure(spec, { method: 'the router', reach: 'all that it serves', guards: OWN_CHECK, checksCaller });
  return {
    kind: 'router',
    name: path,
    uses,
    needs: () => needs,
    warnings: () => doubts,
    create(context) {
      const created = create(context);
      if (typeof created !== 'function') refuseDeclaration(`the router ${path} must return an express.Router()`);
      const handle = toHandle(serveInMemory(path, created, context.runtime.clock));
      const toRoute = (method: Route['method'], template: string): Route => ({
        method,
        path: template,
        operationId: operationIdOf(method, template),
        takesToken: true,
        summary,
        tag: context.contract.service,
        audience: 'public',
        roles,
        tenanted,
        ...(bodyLimit !== undefined && { bodyLimit }),
        ...(headers && { optionalHeaders: headers }),
        raw: true,
        answersFreely: true,
        responses: { 200: { description: 'What the router answers.' } },
        problems: Object.keys(problems),
        handle,
      });
      return {
        problems,
        routes: METHODS.flatMap((method) => [toRoute(method, path), toRoute(method, `${path}/{path+}`)]),
      };
    },
  };
}

function toHandle(serve: ReturnType<typeof serveInMemory>): Route['handle'] {
  return async ({ raw, caller, deadline }) => {
    if (!raw) throw new Error('a router needs the request as it came');
    const response = await serve(raw, { caller, deadline });
    // A verified caller gets 403 for 401, which the gateway would read as "the service does not trust the gateway".
    return response.status === 401 && caller.role !== 'anonymous' ? { ...response, status: 403 } : response;
  };
}

function checkPrefix({ path, params }: { path: string; params: readonly string[] }): void {
  if (path.endsWith('/')) refuseDeclaration(`the path of the router ${path} must not end with a slash`);
  if (params.length > 0) refuseDeclaration(`the path of the router ${path} has a parameter: move it into the router`);
}
