import { conditionUnsupported, hasNoVersion } from '@tradewind/chassis/http/preconditions.ts';
import type { RouteRequest, RouteResponse } from '@tradewind/chassis/http/route.ts';
import type { StoredResponse } from '@tradewind/event-store/port.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { scopedText } from '@tradewind/messages/tenant.ts';
import { toLineage } from '../../http/write-request.ts';
import type { OwnRoute, PartWrite } from '../own-route-types.ts';

export function isPartWrite(returned: unknown): returned is PartWrite {
  return typeof asRecord(returned)['commit'] === 'function';
}

/**
 * Lets a hand-written part commit the write of a request, together with the answer under the request's key.
 * @returns the answer to the last result, since a part may decide again after a conflict
 */
export async function commitByPart(
  { method, path }: OwnRoute,
  write: PartWrite,
  { request, keep }: { request: RouteRequest; keep: ((response: RouteResponse) => StoredResponse) | undefined },
  answer: (result: unknown) => RouteResponse,
): Promise<RouteResponse> {
  let response: RouteResponse | undefined;
  let checked: number | undefined;
  await write.commit({
    lineage: toLineage(scopedText(request.tenant, write.id), request),
    checkVersion(version) {
      request.checkVersion?.(version);
      checked = version;
    },
    respond(result) {
      if (request.checkVersion) requireChecked(request.headers, checked);
      response = answer(result);
      return keep ? { response: keep(response) } : {};
    },
  });
  if (!response) throw new TypeError(`the write of ${method} ${path} must call respond, and append what that returns`);
  return response;
}

/**
 * Stops the commit of a conditional request if the part has compared no version, or would create what `If-Match` takes to exist.
 * @throws Problem `precondition-failed`
 */
function requireChecked(headers: RouteRequest['headers'], version: number | undefined): void {
  const hasIfMatch = headers['if-match'] !== undefined;
  if (version === undefined) throw conditionUnsupported(hasIfMatch ? 'If-Match' : 'If-None-Match');
  if (version === 0 && hasIfMatch) throw hasNoVersion();
}
