import type { JsonSchema, OpenApiDocument, Operation } from '@tradewind/chassis/http/openapi/document.ts';
import type { OperatorApi } from './api.ts';
import { UserError } from './terminal.ts';

/** A public route, as the running platform describes it. */
export interface ServedRoute {
  method: string;
  path: string;
  /** The route's summary; empty while its service has not answered the gateway. */
  summary: string;
  /** Whether the route takes an `Idempotency-Key`. */
  idempotent: boolean;
  /** The fields of the route's body and the parameters of its query. */
  fields: { name: string; required: boolean }[];
}

/** Fetches all routes of the platform, including those of services that are down. */
export async function fetchRoutes(api: Pick<OperatorApi, 'request'>): Promise<ServedRoute[]> {
  return listRoutes(await api.request<OpenApiDocument>({ method: 'GET', path: '/openapi.json' }));
}

/** Lists the routes of the gateway's OpenAPI document. */
export function listRoutes(document: OpenApiDocument): ServedRoute[] {
  const described = Object.entries(document.paths).flatMap(([path, operations]) =>
    Object.entries(operations).map(([method, operation]) => ({
      method: method.toUpperCase(),
      path,
      summary: operation.summary,
      idempotent: operation.parameters.some(({ name }) => name === 'Idempotency-Key'),
      fields: fieldsOf(operation, document.components.schemas),
    })),
  );
  const others = document['x-undescribed-routes'] ?? [];
  return [...described, ...others.map((route) => ({ ...route, summary: '', fields: [] }))];
}

function fieldsOf({ requestBody, parameters }: Operation, schemas: Record<string, JsonSchema>): ServedRoute['fields'] {
  const given = requestBody?.content['application/json']?.schema ?? {};
  const body = typeof given['$ref'] === 'string' ? schemas[given['$ref'].split('/').at(-1) ?? ''] : given;
  const { properties = {}, required = [] } = (body ?? {}) as { properties?: object; required?: string[] };
  return [
    ...Object.keys(properties).map((name) => ({ name, required: required.includes(name) })),
    ...parameters.filter((each) => each.in === 'query').map(({ name, required }) => ({ name, required })),
  ];
}

/**
 * Creates the error for a name that the platform does not have, listing the known ones.
 * @param what such as `saga`
 */
export function unknownName(what: string, given: string, names: readonly string[]): UserError {
  const known = names.length === 0 ? 'it has none' : `it has ${names.join(', ')}`;
  return new UserError(`this platform has no ${what} ${JSON.stringify(given)}; ${known}`);
}
