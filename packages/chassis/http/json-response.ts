import type { RawResponse } from './raw.ts';

/** Builds a JSON response for an admin port, which reports current state. */
export function jsonResponse(status: number, body: object): RawResponse {
  return {
    status,
    headers: { 'content-type': 'application/json', 'cache-control': 'no-store' },
    body: JSON.stringify(body),
  };
}
