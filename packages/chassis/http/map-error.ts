import { isUnwritable, unreadableTypeIn } from '@tradewind/messages/codec.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { bearerChallenge } from './bearer-challenge.ts';
import { generalProblems, Problem, type ProblemDetails, type ProblemKind, type ProblemKinds } from './problem.ts';
import type { RawResponse } from './raw.ts';

/** Problems for error codes of ports that have no problem of the same name. */
const PROBLEM_CODES: Record<string, string> = {
  'http-unreachable': 'service-unavailable',
  'http-interrupted': 'deadline-exceeded',
  'http-timeout': 'deadline-exceeded',
  'http-aborted': 'client-gone',
  'timed-out': 'deadline-exceeded',
  'breaker-open': 'service-unavailable',
  'bulkhead-full': 'overloaded',
};

/** The problem of a `Refusal` whose code has no kind of its own. */
export const REFUSED: ProblemKind = {
  status: 409,
  title: 'The state does not allow this',
  help: '`code` and `detail` say why.',
};

export interface MappedProblem {
  response: RawResponse;
  /** Whether the error is a bug rather than a known error, and so must be logged. */
  unexpected: boolean;
}

/** Returns the stable URI of a problem type. */
export function problemType(code: string): string {
  return `https://tradewind.dev/problems/${code}`;
}

/**
 * Returns the problem for an error: the one of its code in `kinds` or in the general problems, 409 for another `Refusal`, `service-unavailable`
 * for other errors that a retry may fix, and `internal`, without any detail, for all others.
 */
export function mapErrorToProblem(error: unknown, kinds: ProblemKinds = {}, requestId?: string): MappedProblem {
  const code = findProblemCode(error, kinds);
  const kind = findProblemKind(code, kinds);
  const details: ProblemDetails = {
    type: problemType(code),
    title: kind.title,
    status: kind.status,
    code,
    ...(requestId !== undefined && { instance: requestId }),
  };
  if (mayShowMessage(error, kind)) details.detail = error.message;
  if (error instanceof Problem && error.errors) details.errors = error.errors;
  const headers = {
    'content-type': 'application/problem+json',
    ...defaultHeaders(details, error),
    ...(error instanceof Problem ? error.headers : {}),
  };
  return {
    response: { status: kind.status, headers, body: JSON.stringify(details) },
    unexpected: code === 'internal',
  };
}

function findProblemKind(code: string, kinds: ProblemKinds): ProblemKind {
  return [kinds, generalProblems].find((known) => Object.hasOwn(known, code))?.[code] ?? REFUSED;
}

function findProblemCode(error: unknown, kinds: ProblemKinds): string {
  if (!(error instanceof Problem || error instanceof Refusal || error instanceof CodedError)) return 'internal';
  const code = PROBLEM_CODES[error.code] ?? error.code;
  if (Object.hasOwn(kinds, code) || Object.hasOwn(generalProblems, code)) return code;
  if (error instanceof Refusal) return code;
  return error instanceof CodedError ? toGeneralCode(error) : 'internal';
}

function toGeneralCode(error: CodedError): string {
  // The version of a message that is still written may not be able to carry a value of the request.
  if (isUnwritable(error)) return 'request-invalid';
  // During a rollout, a newer process can read what this one cannot.
  return error.canRetry || unreadableTypeIn(error) !== undefined ? 'service-unavailable' : 'internal';
}

/** Messages of ports may name hosts and databases, so callers see them only if the request itself is at fault. */
function mayShowMessage(error: unknown, kind: ProblemKind): error is Error {
  return error instanceof Problem || error instanceof Refusal || (error instanceof CodedError && kind.status < 500);
}

function defaultHeaders({ code, status, detail: description }: ProblemDetails, error: unknown): Record<string, string> {
  if (code === 'token-missing') return { 'www-authenticate': bearerChallenge() };
  if (status === 401) return { 'www-authenticate': bearerChallenge({ error: 'invalid_token', description }) };
  if (status === 403) return { 'www-authenticate': bearerChallenge({ error: 'insufficient_scope', description }) };
  return status === 503 || status === 429 ? { 'retry-after': String(secondsToWait(error)) } : {};
}

/** Returns the seconds for Retry-After: those that a rate limiter's or breaker's error gives, or else 1. */
function secondsToWait(error: unknown): number {
  const ms = error instanceof CodedError ? error.details?.['retryAfterMs'] : undefined;
  return typeof ms === 'number' ? Math.max(1, Math.ceil(ms / 1000)) : 1;
}
