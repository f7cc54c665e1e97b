import { randomUUID } from 'node:crypto';

/**
 * Calls the public API with an operator's token. `tourCommands` uses it to set up and poll state, since each run of the
 * command line costs a start of Node.js.
 * @param posted the body of a POST, or null for a POST without one
 */
export type Ask = <Body>(path: string, posted?: object | null) => Promise<Body>;

export function createAsk(gateway: string, token: string): Ask {
  return async <Body>(path: string, posted?: object | null) => {
    const answer = await fetch(gateway + path, {
      method: posted === undefined ? 'GET' : 'POST',
      headers: {
        authorization: `Bearer ${token}`,
        ...(posted !== undefined && { 'idempotency-key': randomUUID() }),
        ...(posted && { 'content-type': 'application/json' }),
      },
      ...(posted && { body: JSON.stringify(posted) }),
    });
    const text = await answer.text();
    if (posted !== undefined && !answer.ok) throw new Error(`POST ${path} answers ${answer.status}: ${text}`);
    return JSON.parse(text) as Body;
  };
}
