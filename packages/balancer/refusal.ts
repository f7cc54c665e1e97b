import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import { generalProblems } from '@tradewind/chassis/http/problem.ts';

const REFUSALS = [429, 502, 503, 504];
/**
 * Problem codes that do not count as refusals. All replicas of a service give them alike, and an open circuit breaker
 * would hide their cause from the client.
 */
const OF_ALL_REPLICAS = ['store-behind-log', 'log-behind-store'];

/**
 * Whether a replica refused the request for now, so that another replica may take it. A problem code that the service
 * itself defines, such as `read-model-behind`, is no refusal: it says nothing about the replica.
 */
export function isRefusal(response: HttpResponse): boolean {
  if (!REFUSALS.includes(response.status)) return false;
  const code = problemCode(response);
  return code === undefined || (Object.hasOwn(generalProblems, code) && !OF_ALL_REPLICAS.includes(code));
}

/** Whether a response is a refusal for a reason other than the client's rate limit. */
export function isFailure(response: HttpResponse): boolean {
  return response.status !== 429 && isRefusal(response);
}

/** Whether a replica answers with a server error that is no refusal, such as 500: the request may have had its effect. */
export function isInternalError({ status }: HttpResponse): boolean {
  return status >= 500 && !REFUSALS.includes(status);
}

/**
 * Whether a response suggests a broken replica. A replica that sheds load is not broken, and ejecting it would overload
 * the others.
 */
export function isServerError(response: HttpResponse): boolean {
  return isInternalError(response) || (isFailure(response) && problemCode(response) !== 'overloaded');
}

function problemCode({ headers, body }: HttpResponse): string | undefined {
  if (headers['content-type'] !== 'application/problem+json') return undefined;
  return /"code":"([^"]+)"/.exec(body.toString())?.[1];
}
