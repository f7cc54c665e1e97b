import type { ProblemDetails } from '@tradewind/chassis/http/problem.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { parseExactJson } from '@tradewind/messages/large-integers.ts';
import type { CallOptions } from './extension.d.ts';
import { SECRET_HEADER } from '../secret-header.ts';
import { currentSecret, giveUpSecret, keepSecret } from './secret.ts';

/**
 * The timeout of a request. It exceeds the gateway's default deadline, whose error response is more useful than none.
 */
const DEADLINE_MS = 12_000;

/** Resolves an API path relative to the script at `/console/console.js`, under whatever prefix a proxy adds. */
export function urlOf(path: string): string {
  return path.startsWith('/') ? new URL('..', import.meta.url).pathname.slice(0, -1) + path : path;
}

/** The error for a request that got no complete response. */
export class NoAnswer extends Error {
  readonly method: string;
  constructor(method: string, message: string, cause?: unknown) {
    super(message, { cause });
    this.method = method;
  }
}

/** A response, read to its end. */
interface Reply {
  status: number;
  type: string;
  text: string;
}

/** The error for a response that is not 2xx, built from its RFC 9457 problem. */
export class ApiProblem extends Error {
  readonly status: number;
  constructor(status: number, detail: string) {
    super(detail);
    this.status = status;
  }
}

/**
 * Whether a failed request may still have taken effect.
 * @param before whether an earlier attempt may have taken effect. A 401, 403 or 429 now does not rule that out.
 */
export function isUncertain(error: unknown, before: boolean): boolean {
  return !(error instanceof ApiProblem) || error.status >= 500 || (before && [401, 403, 429].includes(error.status));
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Calls the console's own API. */
export async function ask<Body>(path: string, method = 'GET', deadlineMs?: number): Promise<Body> {
  const secret = currentSecret();
  const reply = await reach(`/console/api/${path}`, { method, headers: { [SECRET_HEADER]: secret } }, deadlineMs);
  const isRefused = reply.status === 401 && reply.type.includes('problem+json');
  if (reply.status < 300) keepSecret(secret);
  if (isRefused) {
    giveUpSecret(secret);
    if (secret !== currentSecret()) return ask(path, method, deadlineMs);
    refusal = parseJson(reply.text) as ProblemDetails;
    refusals.dispatchEvent(new Event('secret'));
  }
  return readBody<Body>(reply);
}

/** Gets the event `secret` whenever the platform refuses the secret that the page has. */
export const refusals = new EventTarget();
let refusal: ProblemDetails | undefined;

/** Returns why the platform has last refused the page. */
export function lastRefusal(): ProblemDetails | undefined {
  return refusal;
}

/** Calls the public API as an operator. */
export function call<Body>(method: string, path: string, options: CallOptions = {}): Promise<Body> {
  return send(method, path, options).then(readBody<Body>);
}

export interface SendOptions extends CallOptions {
  /** A token to send instead of the operator's. */
  token?: string;
  /**
   * Asks for a trace with this id. Default: a write is traced, and a read is not, since most are the page's own polls.
   */
  traceId?: string;
}

/** The page's token, and the name of the person who is recorded as the actor of its requests. */
interface Session {
  token: string;
  operator?: string;
  /** Set if the token is the operator's own, so that the name cannot be chosen. */
  isFixed?: true;
}

const OPERATOR_KEY = 'tradewind.operator';
let session: Promise<Session> | undefined;
let operator = readOperator();

export function openSession(): Promise<Session> {
  session ??= ask<Session>(operator ? `session?${new URLSearchParams({ operator })}` : 'session');
  session.catch(() => (session = undefined));
  return session;
}

/** Sets the name of the person who is recorded as the actor of further requests. It survives a reload. */
export function changeOperator(name: string): void {
  [operator, session] = [name, undefined];
  try {
    localStorage.setItem(OPERATOR_KEY, name);
  } catch {
    // The browser forbids storage, so the name lasts until a reload.
  }
}

function readOperator(): string {
  try {
    return localStorage.getItem(OPERATOR_KEY) ?? '';
  } catch {
    return '';
  }
}

export async function send(method: string, path: string, options: SendOptions): Promise<Reply> {
  const { body, key = crypto.randomUUID(), token, traceId, deadlineMs } = options;
  const id = traceId ?? newTraceId();
  const headers = {
    accept: '*/*, application/problem+json',
    // The console shows an outage of a database, and does not wait for its end.
    prefer: 'wait=0',
    traceparent: `00-${id}-${id.slice(16)}-${method === 'GET' && !traceId ? '00' : '01'}`,
    ...(method !== 'GET' && { 'idempotency-key': key }),
    ...(body !== undefined && { 'content-type': 'application/json' }),
  };
  const attempt = async () =>
    reach(
      path,
      {
        method,
        body: JSON.stringify(body),
        headers: { ...headers, authorization: `Bearer ${token ?? (await openSession()).token}` },
      },
      deadlineMs,
    );
  const response = await attempt();
  if (response.status !== 401 || token !== undefined) return response;
  session = undefined; // The token has expired or the platform has restarted, so a new token is fetched.
  return attempt();
}

export function newTraceId(): string {
  return crypto.randomUUID().replaceAll('-', '');
}

/** Sends a request and reads the whole response, both within the deadline. */
async function reach(path: string, init: RequestInit & { method: string }, deadlineMs = DEADLINE_MS): Promise<Reply> {
  const signal = AbortSignal.timeout(deadlineMs);
  try {
    const response = await fetch(urlOf(path), { ...init, signal });
    return { status: response.status, type: response.headers.get('content-type') ?? '', text: await response.text() };
  } catch (cause) {
    const how = signal.aborted ? `did not answer within ${deadlineMs / 1_000} s` : 'does not answer';
    throw new NoAnswer(init.method, `The platform ${how}.`, cause);
  }
}

export function parseJson(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return undefined;
  }
}

function readBody<Body>({ status, type, text }: Reply): Body {
  if (status === 204) return undefined as Body;
  const body = parseJson(text);
  if (status >= 300) throw new ApiProblem(status, describeProblem(status, asRecord(body)));
  // A proxy may answer with a page of its own, such as a login.
  if (body === undefined && text !== '' && /json|html/.test(type)) throw new Error('The answer is not JSON.');
  return (body === undefined ? {} : body) as Body;
}

function describeProblem(status: number, { title, detail, errors }: Partial<ProblemDetails>): string {
  if (Array.isArray(errors) && errors.length > 0) return errors.map(describeField).join(' ');
  return detail ?? title ?? `The answer has the status ${status}.`;
}

/** Says in a sentence what is wrong with a field. The pointer `/query/olderThan` is the field "older than". */
function describeField({ pointer, detail }: { pointer: string; detail: string }): string {
  const name = pointer
    .split('/')
    .slice(2)
    .join(' ')
    .replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return `${name ? `Check the field “${name}”. ` : ''}${detail.replace(/\.?$/, '.')}`;
}
