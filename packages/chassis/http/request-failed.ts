import type { ProblemDetails } from './problem.ts';

// Browsers load this file too, so it imports only types.

const TOO_MANY_REQUESTS = 429;

/** The codes that callers most often tell apart. docs/reference/errors.md has all, and a `Refusal` has one of your own. */
export type ProblemCode =
  | `${'aggregate' | 'row' | 'route' | 'saga'}-unknown`
  | `saga-${'exists' | 'confirmed'}`
  | `token-${'missing' | 'invalid'}`
  | 'forbidden'
  | 'request-invalid'
  | 'idempotency-key-reused'
  | 'rate-limited'
  | 'view-behind'
  | 'service-unavailable'
  | 'deadline-exceeded'
  | (string & {});

/** The problem with which a route has answered a call of the typed client, or of an embedded system. */
export class RequestFailed extends Error {
  override readonly name = 'RequestFailed';
  /** The problem's stable code, such as `forbidden` or `saga-exists`, or the code of your own `Refusal`. */
  readonly code: ProblemCode;
  /** The HTTP status. Express and Fastify answer with it if the error reaches them. */
  readonly status: number;
  /** Whether the same call may succeed later. A write may have happened, so repeat it with the same key. */
  readonly canRetry: boolean;
  /** For `request-invalid`: each field and what is wrong with it. */
  readonly errors: NonNullable<ProblemDetails['errors']>;
  /** The whole problem, by RFC 9457. */
  readonly problem: ProblemDetails;
  /** For a write of the typed client: its idempotency key. */
  readonly key: string | undefined;

  constructor(problem: ProblemDetails, { key, ...options }: ErrorOptions & { key?: string | undefined } = {}) {
    const { code, status, title, detail = title, errors = [] } = problem;
    super([detail, ...errors.map((each) => `${each.pointer}: ${each.detail}`)].join(' '), options);
    this.code = code;
    this.status = status;
    this.canRetry = status === TOO_MANY_REQUESTS || status > 500;
    this.errors = errors;
    this.problem = problem;
    this.key = key;
  }
}
