import { PATH_PARAMETER } from '@tradewind/chassis/http/path-template.ts';
import { withQuery } from '@tradewind/chassis/http/query-string.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import { sourcesOf } from '@tradewind/core/sources/source.ts';
import { inspect } from '@tradewind/core/systems/runtime/manifest.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Answer, Visitor } from '@tradewind/core/systems/workload.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { z } from 'zod';
import { examplesOf, isId } from './example.ts';
import type { PlayedWorkload } from './visits.ts';

/** Matches the routes that the runtime adds. The workload skips them, since the injected faults call them. */
const OF_THE_RUNTIME = /^\/(sagas|views|parked|dead-letters|log|personal-data)(\/|$)|\/(rebuild|retired)$/;
/** The number of different values that each string field takes. */
const FEW = 3;

/**
 * Generates a workload for a system that declares none. The set-up sends `FEW` variants of each write that has no path
 * parameter and starts no saga. A visit sends one write, and then some requests whose path has the same first segment.
 * @throws CodedError `declaration-invalid` if the system has no write
 */
export function workloadFromRoutes({ name, services }: System): PlayedWorkload {
  const ofSources = services.flatMap(sourcesOf).map((source) => `/sources/${source.name}`);
  const requests = services
    .flatMap((each) => inspect(each).routes)
    .filter(({ audience, raw, path }) => audience === 'public' && !raw && !OF_THE_RUNTIME.test(path))
    .filter(({ path }) => !ofSources.includes(path.replace(/\/records$/, '')))
    .map((route) => new GuessedRequest(route));
  const writes = requests.filter(({ route }) => route.method !== 'GET');
  if (writes.length === 0) refuseDeclaration(`${name} has no route that changes anything: give it a workload`);
  const firsts = writes.filter(({ route }) => !route.path.includes('{'));
  const openers = firsts.length > 0 ? firsts : writes;
  const starts = openers.filter(({ startsSaga }) => startsSaga);
  return {
    kind: 'workload',
    isGuessed: true,
    async setUp(visitor) {
      for (const request of firsts.filter(({ startsSaga }) => !startsSaga))
        for (let number = 1; number <= FEW; number += 1) await request.send(visitor, () => number);
    },
    visits: {
      async user(visitor) {
        const { random } = visitor;
        const first = random.pick(
          random.chance(0.5) && starts.length > 0 ? starts : random.chance(0.7) ? openers : writes,
        );
        const own = FEW + Number(/\d+$/.exec(visitor.id));
        const answer = await first.send(visitor, (field) => (first.isNewId(field) ? own : random.int(1, FEW)));
        for (const next of requests.filter((each) => each !== first && each.root === first.root)) {
          if (!random.chance(0.3)) continue;
          await visitor.sleep(random.int(0, random.pick([30, 1_000])));
          await next.send(visitor, () => random.int(1, FEW), idIn(answer));
        }
      },
    },
  };
}

/** Returns the id that a write has created: that in its answer, or the end of its `Location`. */
function idIn({ body, headers: { location } }: Answer): unknown {
  return asRecord(body)['id'] ?? (location && decodeURIComponent(location.slice(location.lastIndexOf('/') + 1)));
}

/** Makes the requests of one route from its schemas. */
class GuessedRequest {
  readonly route: Route;
  /** The first segment of the route's path. */
  readonly root: string | undefined;
  readonly startsSaga: boolean;
  readonly #params: ReturnType<typeof examplesOf> | undefined;
  readonly #query: ReturnType<typeof examplesOf> | undefined;
  readonly #body: ReturnType<typeof examplesOf> | undefined;

  constructor(route: Route) {
    const { path, params, query, body, responses, ownShape } = route;
    this.route = route;
    this.root = path.split('/')[1];
    this.startsSaga = 202 in responses && !path.includes('{');
    this.#params = params && examplesOf(params);
    const needed = Object.entries(ownShape && query instanceof z.ZodObject ? query.shape : {}).filter(
      ([, schema]) => !z.safeParse(schema, undefined).success,
    );
    this.#query = needed.length > 0 ? examplesOf(z.object(Object.fromEntries(needed))) : undefined;
    this.#body = body && examplesOf(body);
  }

  /** Whether a field needs a value that is unique in the run: an optional id field of a request that starts a saga. */
  isNewId(field: string): boolean {
    const body = this.route.body instanceof z.ZodOptional ? this.route.body.unwrap() : this.route.body;
    const schema: unknown = body instanceof z.ZodObject ? body.shape[field] : undefined;
    return this.startsSaga && isId(field) && schema instanceof z.ZodOptional;
  }

  /**
   * Sends a generated request.
   * @param id the id that an earlier request created, for the path's first parameter.
   */
  send(visitor: Visitor, numberOf: (field: string) => number, id?: unknown): Promise<Answer> {
    const { method, path: template, roles } = this.route;
    const options = { random: visitor.random, numberOf };
    const params = asRecord(this.#params?.(options));
    const known = typeof id === 'string' || typeof id === 'number' ? [String(id)] : [];
    const filled = template.replaceAll(PATH_PARAMETER, (_, name: string) =>
      encodeURIComponent(known.shift() ?? String(params[name] ?? numberOf(name))),
    );
    const path = withQuery(filled, Object.entries(asRecord(this.#query?.(options))));
    const body = this.#body?.(options) as object | undefined;
    const caller = callerWith(roles, numberOf);
    if (method === 'GET') return visitor.get(path, caller);
    return method === 'POST' ? visitor.post(path, body, caller) : visitor.send(method, path, body, caller);
  }
}

function callerWith<Roles extends readonly string[]>(roles: Roles, numberOf: (field: string) => number) {
  if (roles.length === 0 || roles.includes('operator')) return {};
  return { customer: `customer-${numberOf('customerId')}`, ...(!roles.includes('customer') && { roles }) };
}
