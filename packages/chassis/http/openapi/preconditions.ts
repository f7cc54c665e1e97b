import type { Route } from '../route.ts';
import type { Parameter, ResponseObject } from './document.ts';

const optionalHeader = (name: string, description: string): Parameter => ({
  name,
  in: 'header',
  required: false,
  description,
  schema: { type: 'string' },
});

const ifMatch = optionalHeader(
  'If-Match',
  'The `ETag` that you read, also as a compressing proxy has changed it. If the resource has changed since, nothing happens, and you get 412.',
);
const ifNoneMatch = optionalHeader(
  'If-None-Match',
  'The `ETag` of the response that you have. If it is still current, you get 304 without a body.',
);

const etag = { description: 'Entity tag of this body, for `If-None-Match`.', schema: { type: 'string' } };

export function conditionParameters({ method, conditional }: Route): Parameter[] {
  if (method === 'GET') return [ifNoneMatch];
  return conditional ? [ifMatch] : [];
}

/** Adds the conditional-request responses that every GET supports. */
export function describeConditionalGet(responses: Record<string, ResponseObject>): Record<string, ResponseObject> {
  const { 200: found } = responses;
  return {
    ...responses,
    ...(found && { 200: { ...found, headers: { ...found.headers, etag } } }),
    304: { description: 'The response that `If-None-Match` names is still current.', headers: { etag } },
  };
}
