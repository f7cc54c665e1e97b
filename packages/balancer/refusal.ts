import type { HttpResponse } from '@tradewind/chassis/http/client.ts';
import { generalProblems } from '@tradewind/chassis/http/problem.ts';

const REFUSALS = [429, 502, 503, 504];
/** All replicas give these problems alike, and an open breaker would hide their cause from the client. */
const OF_ALL_REPLICAS = ['store-behind-log', 'log-behind-store'];

/**
 * Whether a replica refused the request for now, so that another one may take it. A problem of the service's own, such
 * as `read-model-behind`, says nothing about its replica.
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

/** Whether an answer may show a broken replica. One that sheds load is not broken, and its ejection would overload the others. */
export function isServerError(response: HttpResponse): boolean {
  return isInternalError(response) || (isFailure(response) && problemCode(response) !== 'overloaded');
}

function problemCode({ headers, body }: HttpResponse): string | undefined {
  if (headers['content-type'] !== 'application/problem+json') return undefined;
  return /"code":"([^"]+)"/.exec(body.toString())?.[1];
}
