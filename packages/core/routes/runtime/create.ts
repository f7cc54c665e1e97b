import { withDeclaration } from '@tradewind/chassis/error-causes.ts';
import { readCookies } from '@tradewind/chassis/http/cookies.ts';
import { mapErrorToProblem } from '@tradewind/chassis/http/map-error.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Route, RouteRequest, RouteResponse } from '@tradewind/chassis/http/route.ts';
import type { Random } from '@tradewind/chassis/random.ts';
import { within } from '@tradewind/chassis/tracer.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { preferredWait } from '../../http/prefer-wait.ts';
import { toRuleCaller } from '../../http/write-request.ts';
import { AFTER_HEADER } from '../../http/write-token.ts';
import type { CreatedPart, PartContext } from '../../parts/part.ts';
import { ValueTaken } from '../../unique/rule.ts';
import type { OwnRequest, OwnRoute, Written } from '../own-route-types.ts';
import { toAnswer, type Call } from './answer.ts';
import { checkDeletions } from './check-deletions.ts';
import { describeOwnRoute } from './describe.ts';
import { withChanges } from './live.ts';
import { awaitReadModels, createLookups } from './lookups.ts';
import { runtimeHeadersOf, withHeaders, withOutcome, type Answered } from './outcome.ts';
import { toResponse } from './replies.ts';
import { RouteWrites } from './writes.ts';

/** The read after a write is given up this long before the deadline, so that the write's own answer still arrives. */
const DEADLINE_MARGIN_MS = 250;

/** Creates the route of `route(…)`. */
export function createOwnRoute(own: OwnRoute, context: PartContext): CreatedPart<undefined> {
  checkDeletions(own, context.parts);
  const described = describeOwnRoute(own, context);
  const writes = own.write && new RouteWrites(own, context, described.ownProblems ?? {});
  const answer = async (request: RouteRequest): Promise<RouteResponse> => {
    const asked = toOwnRequest(request, createSecret(own, context.runtime.random));
    if (!writes) {
      const { after } = (own.query?.shape['after'] ? {} : request.query) as { after?: string };
      const lookups = createLookups(own, context, request, { after });
      return toResponse(own, await own.read?.(asked, Object.assign(lookups, { written: undefined })));
    }
    const first = await writes.respond(request, asked);
    // The gateway waits by repeating the request, which only a key makes harmless.
    const seconds = request.idempotency ? preferredWait(request.headers) : 0;
    const { response, written } = seconds > 0 ? await awaitOutcome(first, seconds, { request, asked }) : first;
    return own.read ? readAfter(response, written, request, asked) : response;
  };

  /** The saga has the write, so a failure here must not look like a failed write. */
  const awaitOutcome = (first: Answered, seconds: number, call: Call): Promise<Answered> =>
    withOutcome(first, { own, context, seconds, answer: (written) => toAnswer(own, context, written, call) }).catch(
      (err: unknown) => {
        report('the wait for an outcome', err);
        return first;
      },
    );

  const report = (what: string, err: unknown): void => {
    const subject = `${what} of ${own.method} ${own.path}`;
    if (!(err instanceof CodedError && err.canRetry))
      context.runtime.logger.warn({ err }, `${subject} has failed after its write, whose answer is sent`);
    if (mapErrorToProblem(err, described.ownProblems).unexpected) context.reportBug?.(subject, err);
  };

  /** The write has been committed, so nothing that happens here may look like its failure. */
  const readAfter = async (
    first: RouteResponse,
    made: Answered['written'],
    request: RouteRequest,
    asked: OwnRequest,
  ): Promise<RouteResponse> => {
    const { clock } = context.runtime;
    const after = first.headers?.[AFTER_HEADER];
    const deadline = request.deadline - DEADLINE_MARGIN_MS;
    const read = async () => {
      const lookups = createLookups(own, context, { ...request, deadline }, { after });
      const written = (made ?? (await writes?.load(after))) as Written | undefined;
      const reply = await own.read?.(asked, Object.assign(lookups, { written }));
      if (reply === undefined) return awaitReadModels(own, context, { after, deadline }).then(() => first);
      return withHeaders(toResponse(own, reply), runtimeHeadersOf(first));
    };
    const { promise, resolve } = Promise.withResolvers<RouteResponse>();
    const cancel = clock.after(Math.max(deadline - clock.now(), 0), () => resolve(first));
    void read().then(resolve, (err: unknown) => {
      report('the read', err);
      resolve(first);
    });
    return promise.finally(cancel);
  };

  const handle = (request: RouteRequest) =>
    within(context.runtime.tracer, request.traceparent, () => answer(request)).catch((error: unknown) => {
      throw withDeclaration(toProblem(error, described.ownProblems, request), own.declaredAt);
    });
  return { routes: [withChanges(own, { ...described, handle })] };
}

/** The answer to a key is stored, or made again. Neither may happen to a secret. */
function createSecret({ method, path, write, key }: OwnRoute, random: Random): () => string {
  let secret: string | undefined;
  return () => {
    if (write && key !== 'none') throw new TypeError(`${method} ${path} makes a secret, so it needs key: 'none'`);
    if (!random.bytes) throw new TypeError('a secret needs a runtime with random bytes');
    return (secret ??= Buffer.from(random.bytes(32)).toString('base64url'));
  };
}

function toOwnRequest(
  { params, query, body, headers, caller, deadline, requestId, traceparent }: RouteRequest,
  secret: () => string,
): OwnRequest {
  const cookies = readCookies(headers['cookie']);
  return {
    params,
    query,
    body,
    headers,
    cookies,
    secret,
    caller: toRuleCaller(caller),
    deadline,
    requestId,
    traceparent,
  };
}

function toProblem(error: unknown, kinds: Route['ownProblems'], { caller }: RouteRequest): unknown {
  if (error instanceof ValueTaken)
    return new Problem(error.code, error.message, {
      errors: [{ pointer: `/body/${error.field}`, detail: error.message }],
    });
  const isRefused = error instanceof Refusal || error instanceof Problem;
  // The gateway would read 401 for a verified caller as "the service does not trust the gateway".
  return isRefused && kinds?.[error.code]?.status === 401 && caller.role !== 'anonymous'
    ? new Problem('forbidden', error.message)
    : error;
}
