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
  await write.commit({
    lineage: toLineage(scopedText(request.tenant, write.id), request),
    checkVersion: (version) => request.checkVersion?.(version),
    respond(result) {
      response = answer(result);
      return keep ? { response: keep(response) } : {};
    },
  });
  if (!response) throw new TypeError(`the write of ${method} ${path} must call respond, and append what that returns`);
  return response;
}
