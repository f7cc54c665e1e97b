import type { Operation } from '@tradewind/chassis/http/openapi/document.ts';
import type { ProblemDetails } from '@tradewind/chassis/http/problem.ts';
import type { Handler, RawRequest } from '@tradewind/chassis/http/raw.ts';
import { describeErrorShape, toErrorBody, type ErrorShape } from '@tradewind/core/http/error-shape.ts';

const PROBLEM = 'application/problem+json';

/**
 * Gives problems the shape that their system declares. A client that names the problems' media type in `Accept` gets them as
 * they are, as our own tools do.
 * @param applies whether a request is for a route of its own shape, or for no route.
 */
export function withErrorShape(
  handler: Handler,
  shape: ErrorShape | undefined,
  applies: (raw: RawRequest) => boolean,
): Handler {
  if (shape === undefined) return handler;
  return async (raw) => {
    const response = await handler(raw);
    const { headers, body } = response;
    const isProblem = headers['content-type'] === PROBLEM && body.length > 0 && !response.rest;
    if (!isProblem || raw.headers['accept']?.toLowerCase().includes(PROBLEM) || !applies(raw)) return response;
    const shaped = JSON.stringify(toErrorBody(shape, JSON.parse(body.toString()) as ProblemDetails));
    const content = { 'content-type': 'application/json', 'content-length': String(Buffer.byteLength(shaped)) };
    return { ...response, headers: { ...headers, ...content }, body: shaped };
  };
}

/** Adds the system's shape to each response of an operation that is a problem. */
export function describeShapedErrors(operation: Operation, shape: ErrorShape): Operation {
  const errors = describeErrorShape(shape);
  const responses = Object.entries(operation.responses).map(([status, response]) => {
    if (!response.content?.[PROBLEM]) return [status, response] as const;
    const { 'application/json': own, ...problems } = response.content;
    const schema = own ? { anyOf: [own.schema, errors] } : errors;
    return [status, { ...response, content: { 'application/json': { schema }, ...problems } }] as const;
  });
  return { ...operation, responses: Object.fromEntries(responses) };
}
