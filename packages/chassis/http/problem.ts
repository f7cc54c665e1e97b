/** Status and texts of a problem code. `help` says what the caller can do; docs/reference/errors.md prints it. */
export interface ProblemKind {
  status: number;
  title: string;
  help: string;
}
export type ProblemKinds = Record<string, ProblemKind>;

/** RFC 9457 problem details, with the platform's stable `code`. */
export interface ProblemDetails {
  type: string;
  title: string;
  status: number;
  code: string;
  detail?: string;
  instance?: string;
  /** For invalid fields: a JSON pointer into the request, and what is wrong there. */
  errors?: { pointer: string; detail: string }[];
}

/** An error that a route's `handle` throws to respond with an RFC 9457 problem. */
export class Problem extends Error {
  override readonly name = 'Problem';
  readonly code: string;
  readonly headers: Record<string, string>;
  readonly errors?: ProblemDetails['errors'];
  constructor(
    code: string,
    detail: string,
    more: { headers?: Record<string, string>; errors?: ProblemDetails['errors']; cause?: unknown } = {},
  ) {
    super(detail, { cause: more.cause });
    this.code = code;
    this.headers = more.headers ?? {};
    this.errors = more.errors;
  }
}

/** Problems that any route can return. */
export const generalProblems: ProblemKinds = {
  'malformed-json': { status: 400, title: 'The body is not JSON', help: 'Send valid JSON in UTF-8.' },
  'request-invalid': {
    status: 422,
    title: 'The request does not fit the schema',
    help: '`errors` names each field and what is wrong with it.',
  },
  'idempotency-key-missing': {
    status: 400,
    title: 'The Idempotency-Key header is missing or malformed',
    help: 'Send 1 to 128 visible ASCII characters, bare or in double quotes, one key per intended effect.',
  },
  'idempotency-key-reused': {
    status: 422,
    title: 'The Idempotency-Key was used with another request',
    help: 'Use a new key for a new request.',
  },
  'request-already-done': {
    status: 409,
    title: 'The request was done before, and its answer is lost',
    help: 'Do not send it under a new key: it has had its effect. `detail` says when; read the resource for the result.',
  },
  'id-expired': {
    status: 410,
    title: 'What had this id has expired',
    help: 'Retention has deleted it. Use a new id for something new.',
  },
  'token-missing': { status: 401, title: 'No bearer token', help: 'Send `Authorization: Bearer …`.' },
  'token-invalid': {
    status: 401,
    title: 'The token is not valid',
    help: 'Get a new token; `detail` says what is wrong with this one.',
  },
  forbidden: {
    status: 403,
    title: 'The token does not allow this',
    help: 'Use a token of the right role, or of the customer concerned.',
  },
  'tenant-missing': {
    status: 403,
    title: 'The request names no tenant',
    help: 'Use a token with a tenant. An operator of the platform, or a caller of a public route, can add `?tenant=`.',
  },
  'tenant-suspended': {
    status: 403,
    title: 'The tenant is suspended',
    help: 'An operator of the platform can end that with `tradewind tenants resume`.',
  },
  'tenant-deleted': { status: 410, title: 'The tenant is deleted', help: 'Its name cannot be used again.' },
  'webhook-unverified': {
    status: 400,
    title: "The webhook's request failed verification",
    help: 'Nothing was done. Check the secret, and that nothing changes the body on its way.',
  },
  'route-unknown': { status: 404, title: 'No such resource', help: 'See /openapi.json.' },
  'method-not-allowed': { status: 405, title: 'This resource has no such method', help: '`Allow` lists those it has.' },
  'body-too-large': {
    status: 413,
    title: 'The body is too large',
    help: 'Send at most 100 KB, or what the `bodyLimit` of the route allows. Split a very long list.',
  },
  'headers-too-large': {
    status: 431,
    title: "The request's headers are too large",
    help: 'Send at most 16 KB of headers.',
  },
  'request-too-slow': {
    status: 408,
    title: 'The request did not arrive in time',
    help: 'Send the headers within 10 s, and the whole request within 30 s.',
  },
  'malformed-http': {
    status: 400,
    title: 'The request is not HTTP/1.1',
    help: 'Check the proxies between you and the server: no HTTP client sends this.',
  },
  'transfer-coding-unsupported': {
    status: 501,
    title: 'The body has a transfer coding other than chunked',
    help: 'Send it with `Content-Length`, or with `Transfer-Encoding: chunked` alone.',
  },
  'media-type-unsupported': {
    status: 415,
    title: 'The body is not application/json',
    help: 'Send `Content-Type: application/json`.',
  },
  'not-acceptable': { status: 406, title: 'No offered media type is acceptable', help: 'Accept application/json.' },
  'precondition-failed': {
    status: 412,
    title: 'The resource does not meet the condition of the request',
    help: 'Usually it has changed since you read it; `detail` names any other cause. Read it again, and send its new `ETag`.',
  },
  'rate-limited': { status: 429, title: 'Too many requests', help: 'Wait as long as Retry-After says.' },
  'store-unavailable': {
    status: 503,
    title: 'The database does not answer',
    help: 'Send the same request, under the same key, after Retry-After.',
  },
  'store-behind-log': {
    status: 503,
    title: 'The database is behind its log, and waits for tradewind recover',
    help: 'Send the same request, under the same key, once an operator has run `tradewind recover`.',
  },
  'log-behind-store': {
    status: 503,
    title: 'The log has lost events, and waits for tradewind recover',
    help: 'Send the same request, under the same key, once an operator has run `tradewind recover`.',
  },
  'service-unavailable': {
    status: 503,
    title: 'A service does not answer',
    help: 'Send the same request, under the same key, after Retry-After.',
  },
  overloaded: {
    status: 503,
    title: 'More requests than can be answered in time',
    help: 'Nothing was done. Send the same request after Retry-After.',
  },
  'client-gone': {
    status: 499,
    title: 'The client left before the answer',
    help: 'No client gets this answer. It appears only in metrics and logs.',
  },
  'upstream-headers-too-large': {
    status: 502,
    title: "The headers of an upstream's answer are too large",
    help: 'The program has handled the request. It must answer with at most 16 KiB of headers; large cookies are the usual cause.',
  },
  'deadline-exceeded': {
    status: 504,
    title: 'No answer in time; the outcome is unknown',
    help: 'Send the same request, under the same key.',
  },
  internal: {
    status: 500,
    title: 'Internal error',
    help: 'Report `instance`: the log has the details under that id.',
  },
};
