import type { JsonSchema, OpenApiDocument } from '@tradewind/chassis/http/openapi/document.ts';
import { withQuery } from '@tradewind/chassis/http/query-string.ts';
import { toField, type Field, type Member } from './fields.ts';

/** A route, with the fields of its form. */
export interface Operation {
  /** The method and path, such as `POST /rooms`. */
  id: string;
  method: string;
  path: string;
  summary: string;
  inPath: Member[];
  inQuery: Member[];
  body?: Field;
  /** Whether the route answers a repeated idempotency key as it did the first time. */
  idempotent: boolean;
}

/** Whether a route is an administration route that the runtime adds, such as those for sagas and parked records. */
export function isForOperators(path: string): boolean {
  return /^\/(sagas$|(sagas|views|parked|dead-letters|worker-states|schedule-states|log|personal-data)\/|aggregates\/[^/.]+\.)/.test(
    path,
  );
}

export function operationsOf({ paths, components }: OpenApiDocument): Operation[] {
  const fieldOf = (schema: JsonSchema) => toField(schema, components.schemas);
  return Object.entries(paths).flatMap(([path, operations]) =>
    Object.entries(operations).map(([verb, { summary, parameters = [], requestBody }]): Operation => {
      const method = verb.toUpperCase();
      const membersIn = (place: string) =>
        parameters
          .filter((parameter) => parameter.in === place)
          .map(({ name, required, description, schema, content }) => ({
            name,
            required,
            field: fieldOf({ description, ...(schema ?? content?.['application/json'].schema) }),
          }));
      // A route without schemas, such as that of a router, may take a body all the same.
      const unknown = path.endsWith('+}') && method !== 'GET' ? {} : undefined;
      const body = requestBody ? (requestBody.content['application/json']?.schema ?? {}) : unknown;
      return {
        id: `${method} ${path}`,
        method,
        path,
        summary,
        inPath: membersIn('path'),
        inQuery: membersIn('query'),
        ...(body && { body: fieldOf(body) }),
        idempotent: parameters.some(({ name }) => name === 'Idempotency-Key'),
      };
    }),
  );
}

/**
 * Builds a request's path and query.
 * @throws Error for a value that a browser would read as another path
 */
export function toTarget(path: string, inPath: Record<string, unknown>, inQuery: Record<string, unknown>): string {
  const filled = path.replaceAll(/\{([^}]+)\}/g, (_, name: string) => {
    const text = String(inPath[name] ?? '');
    const segments = name.endsWith('+') ? text.split('/') : [text];
    if (segments.some((segment) => ['', '.', '..'].includes(segment)))
      throw new Error(`${name} cannot be empty, "." or ".." in a path.`);
    return segments.map(encodeURIComponent).join('/');
  });
  return withQuery(filled, Object.entries(inQuery));
}
