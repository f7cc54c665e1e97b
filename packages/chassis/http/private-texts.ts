import type { RawRequest } from './raw.ts';
import { splitTarget } from './router.ts';

const SECRET_HEADERS = ['authorization', 'cookie', 'idempotency-key', 'x-caller-proof'];

/** Collects the parts of a request that must not appear in logs, for `withoutTexts`. */
export function privateTextsOf({ path, headers, body }: RawRequest): unknown {
  return [
    SECRET_HEADERS.map((name) => headers[name]),
    Object.fromEntries(new URLSearchParams(splitTarget(path).query)),
    parseOrText(body.toString()),
  ];
}

function parseOrText(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    return body;
  }
}
