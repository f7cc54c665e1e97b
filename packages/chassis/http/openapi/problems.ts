import { problemType } from '../map-error.ts';
import { generalProblems, type ProblemKinds } from '../problem.ts';
import type { Route } from '../route.ts';
import type { JsonSchema, ResponseObject } from './document.ts';

export const problemSchema: JsonSchema = {
  type: 'object',
  description: 'Problem details as in RFC 9457; `code` is stable, `detail` is for people.',
  required: ['type', 'title', 'status', 'code'],
  properties: {
    type: { type: 'string', format: 'uri' },
    title: { type: 'string' },
    status: { type: 'integer' },
    code: { type: 'string' },
    detail: { type: 'string' },
    instance: { type: 'string', description: 'Id of the request, as in x-request-id.' },
    errors: {
      type: 'array',
      items: {
        type: 'object',
        required: ['pointer', 'detail'],
        properties: {
          pointer: { type: 'string', description: 'JSON pointer into the request, as /body/lines/0.' },
          detail: { type: 'string' },
        },
      },
    },
  },
};

const COMMON_PROBLEMS = [
  'token-invalid',
  'request-invalid',
  'precondition-failed',
  'rate-limited',
  'store-unavailable',
  'store-behind-log',
  'log-behind-store',
  'service-unavailable',
  'deadline-exceeded',
  'internal',
];

/** Returns the problem codes that a route can return: its own, and the general ones that apply to it. */
export function problemCodes(route: Route): string[] {
  const codes = [...route.problems, ...COMMON_PROBLEMS];
  if (route.roles.length) codes.push('token-missing', 'forbidden');
  if (route.path.includes('{')) codes.push('route-unknown');
  if (route.body) codes.push('malformed-json', 'media-type-unsupported', 'body-too-large');
  if (route.method !== 'GET') codes.push('body-too-large');
  if (route.idempotent || route.keyOptional)
    codes.push('idempotency-key-missing', 'idempotency-key-reused', 'request-already-done');
  return [...new Set(codes)];
}

/**
 * Describes the problem responses of a route.
 * @throws Error if it names a code that neither its service nor the general problems define
 */
export function problemResponses(route: Route, own: ProblemKinds): Record<string, ResponseObject> {
  const kinds = { ...generalProblems, ...own, ...route.ownProblems };
  const codes = problemCodes(route);
  const unknown = codes.find((code) => !kinds[code]);
  if (unknown !== undefined) throw new Error(`${route.operationId} names the unknown problem ${unknown}`);
  return describeProblems(codes, kinds);
}

/** Builds one OpenAPI response for each status, with an example of each problem code. */
export function describeProblems(codes: string[], known = generalProblems): Record<string, ResponseObject> {
  const byStatus = new Map<number, { code: string; title: string; help: string }[]>();
  for (const code of codes) {
    const kind = known[code];
    if (!kind) continue;
    byStatus.set(kind.status, [...(byStatus.get(kind.status) ?? []), { code, ...kind }]);
  }
  const statuses = [...byStatus].sort(([a], [b]) => a - b);
  return Object.fromEntries(
    statuses.map(([status, kinds]) => [
      String(status),
      {
        description: kinds.map(({ code, title, help }) => `\`${code}\`: ${title}. ${help}`).join('\n\n'),
        ...(status === 429 || status === 503
          ? { headers: { 'retry-after': { description: 'Seconds to wait.', schema: { type: 'string' } } } }
          : {}),
        content: {
          'application/problem+json': {
            schema: { $ref: '#/components/schemas/Problem' },
            examples: Object.fromEntries(
              kinds.map(({ code, title }) => [code, { value: { type: problemType(code), title, status, code } }]),
            ),
          },
        },
      },
    ]),
  );
}
