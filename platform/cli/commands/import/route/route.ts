import { DEFAULT_KEYS_KEPT } from '@tradewind/chassis/http/keys-kept.ts';
import type { OpenApiDocument, Operation } from '@tradewind/chassis/http/openapi/document.ts';
import { createRouter } from '@tradewind/chassis/http/router.ts';
import { readDuration } from '@tradewind/messages/duration.ts';
import { listRoutes } from '../../../served-routes.ts';
import { UserError } from '../../../terminal.ts';
import { alternativesOf, listFields, type Field, type Schema } from './fields.ts';

/** The route that a file is sent through. */
export interface ImportRoute {
  method: string;
  /** The path as it is declared, such as `/rooms/{roomId}/price`. */
  template: string;
  /** The parameters that the user has filled in for all rows. */
  filled: Record<string, string>;
  /** The parameters that each row fills in. */
  open: string[];
  /** The schema of a row: the body with the open parameters. */
  schema: Schema;
  /** The schemas that `schema` refers to. */
  named: Record<string, Schema>;
  fields: Field[];
  idField: string | undefined;
  /** Whether all rows without an id go to one aggregate, such as the customer's own. */
  impliesId: boolean;
  hasBody: boolean;
  keysKeptMs: number;
}

/** @throws UserError if the platform has no such route, or if a request to it cannot be repeated safely */
export function findRoute(document: OpenApiDocument, method: string, path: string): ImportRoute {
  const { template, params, operation } = findOperation(document, method, path);
  const named: Record<string, Schema> = document.components.schemas;
  const open = Object.keys(params).filter((name) => /^\{.*\}$/.test(String(params[name])));
  const given = operation.requestBody?.content['application/json']?.schema;
  const [body = {}, ...others] = alternativesOf(given ?? { additionalProperties: false }, named);
  const inPath = operation.parameters.filter((each) => each.in === 'path' && open.includes(each.name));
  const { properties, required = [], ...rest } = others.length === 0 ? body : {};
  const schema = {
    ...rest,
    type: 'object',
    properties: { ...Object.fromEntries(inPath.map((each) => [each.name, each.schema ?? {}])), ...properties },
    required: [...open, ...required],
  };
  return {
    method,
    template,
    filled: Object.fromEntries(Object.entries(params).filter(([name]) => !open.includes(name))),
    open,
    schema,
    named,
    fields: listFields(schema, named),
    idField: operation['x-id-field'],
    impliesId: operation['x-implies-id'] === true,
    hasBody: given !== undefined,
    keysKeptMs: keysKeptBy(operation),
  };
}

function findOperation(document: OpenApiDocument, method: string, path: string) {
  const match = createRouter(listRoutes(document))(method, path);
  if (match.type !== 'found')
    throw new UserError(`this platform has no route ${method} ${path}; \`tradewind routes\` lists them`);
  const { entry, params } = match;
  if (!entry.idempotent)
    throw new UserError(`${method} ${path} takes no idempotency key, so a row could take effect twice`);
  const operation = document.paths[entry.path]?.[method.toLowerCase()];
  if (!operation) throw new UserError(`the service of ${method} ${path} does not answer; try again when it is up`);
  return { template: entry.path, params, operation };
}

/** Reads the service's IDEMPOTENCY_KEYS_KEPT from the header's description. */
function keysKeptBy({ parameters }: Operation): number {
  const { description = '' } = parameters.find(({ name }) => name === 'Idempotency-Key') ?? {};
  return readDuration(/For (\d\S*),/.exec(description)?.[1] ?? DEFAULT_KEYS_KEPT) ?? 0;
}
