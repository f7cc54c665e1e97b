import type { Operation } from '@tradewind/chassis/http/openapi/document.ts';
import type { Identification } from '@tradewind/core/identify/protocol.ts';

/** Describes the headers and cookies of a system's `identify` as security schemes of OpenAPI. */
export function schemesOf({ headers = [], cookies = [] }: Partial<Identification> = {}): Record<string, object> {
  const describe = (place: string) => (name: string) =>
    [`${place}.${name.replaceAll(/[^\w.-]/g, '_')}`, { type: 'apiKey', in: place, name }] as const;
  return Object.fromEntries([...headers.map(describe('header')), ...cookies.map(describe('cookie'))]);
}

/** Offers each of these schemes wherever an operation takes a bearer token. */
export function withSchemes(operation: Operation, schemes: Record<string, object>): Operation {
  const { security } = operation;
  if (!security.some((each) => 'bearer' in each)) return operation;
  return { ...operation, security: [...security, ...Object.keys(schemes).map((name) => ({ [name]: [] }))] };
}
