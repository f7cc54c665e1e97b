import type { CallOptions } from './extension.d.ts';

/** An answer that is not 2xx, as RFC 9457 tells it. */
export class ApiProblem extends Error {
  readonly status: number;
  constructor(status: number, detail: string) {
    super(detail);
    this.status = status;
  }
}

/** Whether it may have been done though it failed. @param before whether that was so of an earlier attempt: not every refusal says what became of it. */
export function isUncertain(error: unknown, before: boolean): boolean {
  return !(error instanceof ApiProblem) || error.status >= 500 || (before && [401, 403, 429].includes(error.status));
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Asks the console's own API. */
export function ask<Body>(path: string, method = 'GET'): Promise<Body> {
  return reach(`/console/api/${path}`, { method }).then(readBody<Body>);
}

/** Calls the public API as an operator. */
export function call<Body>(method: string, path: string, options: CallOptions = {}): Promise<Body> {
  return send(method, path, options).then(readBody<Body>);
}

export interface SendOptions extends CallOptions {
  /** In the place of the operator's. */
  token?: string;
  /** Asks for a trace with this id. Default: a write is traced, and a read is not, since most are the page's own polls. */
  traceId?: string;
}

let session: Promise<string> | undefined;

function operatorToken(): Promise<string> {
  session ??= ask<{ token: string }>('session').then(({ token }) => token);
  session.catch(() => (session = undefined));
  return session;
}

export async function send(method: string, path: string, options: SendOptions): Promise<Response> {
  const { body, key = crypto.randomUUID(), token, traceId } = options;
  const id = traceId ?? newTraceId();
  const headers = {
    traceparent: `00-${id}-${id.slice(16)}-${method === 'GET' && !traceId ? '00' : '01'}`,
    ...(method !== 'GET' && { 'idempotency-key': key }),
    ...(body !== undefined && { 'content-type': 'application/json' }),
  };
  const attempt = async () =>
    reach(path, {
      method,
      body: JSON.stringify(body),
      headers: { ...headers, authorization: `Bearer ${token ?? (await operatorToken())}` },
    });
  const response = await attempt();
  if (response.status !== 401 || token !== undefined) return response;
  session = undefined; // It expired, or the platform restarted.
  return attempt();
}

export function newTraceId(): string {
  return crypto.randomUUID().replaceAll('-', '');
}

function reach(path: string, init: RequestInit): Promise<Response> {
  return fetch(path, init).catch((cause: unknown) => {
    throw new Error('The platform does not answer.', { cause });
  });
}

export async function readBody<Body>(response: Response): Promise<Body> {
  if (response.status === 204) return undefined as Body;
  const body = (await response.json().catch(() => ({}))) as Body & {
    title?: string;
    detail?: string;
    errors?: { pointer: string; detail: string }[];
  };
  if (response.ok) return body;
  const fields = (body.errors ?? []).map(({ pointer, detail }) => ` ${pointer}: ${detail}`).join('');
  throw new ApiProblem(response.status, (body.detail ?? body.title ?? `Status ${response.status}.`) + fields);
}
