import { sortKeys, mapMembers, isObject, type Json, type JsonObject } from '@tradewind/evolution/json.ts';
import { inlineReferences } from '../json-schema.ts';
import { objectsIn, type DirectedSchema } from '../surface.ts';

type Direction = 'sent' | 'received';

/** Stands for the properties that an open object accepts, and for the values that a free string may have. */
const ANY_OTHER = '(any other)';
const VARIANTS = new Set(['oneOf', 'anyOf']);
const UNUSED = new Set(['definitions', '$defs']);

/**
 * Wraps schemas as the paths of an OpenAPI document, so that oasdiff can compare them: as a request body if users send
 * the values, and as a response if they receive them.
 */
export function wrapSchemas(schemas: Record<string, DirectedSchema>): JsonObject {
  const paths = Object.entries(schemas).map(([name, { direction, schema }]) => {
    const content = { 'application/json': { schema: inlineReferences(schema) } };
    const post = {
      ...(direction !== 'received' && { requestBody: { content } }),
      responses: { 200: direction === 'sent' ? {} : { content } },
    };
    return [`/${name}`, { post }] as const;
  });
  return { paths: Object.fromEntries(paths) };
}

/** Builds an OpenAPI document of the operations of all `documents`, in the form in which oasdiff judges them best. */
export function prepareDocument(...documents: JsonObject[]): JsonObject {
  const paths: Record<string, JsonObject> = {};
  for (const document of documents)
    for (const [path, operations] of objectsIn(inlineReferences(document).paths))
      paths[path] = { ...paths[path], ...mapMembers(operations, prepareOperation) };
  return { openapi: '3.1.0', info: { title: 'Surface', version: '1' }, paths };
}

function prepareOperation(operation: Json | undefined): Json | undefined {
  if (!isObject(operation)) return operation;
  const { requestBody, responses } = operation;
  return {
    ...operation,
    requestBody: prepareBody(requestBody, 'sent'),
    responses: mapMembers(isObject(responses) ? responses : {}, (response) => prepareBody(response, 'received')),
  };
}

function prepareBody(body: Json | undefined, direction: Direction): Json | undefined {
  if (!isObject(body)) return body;
  const content = objectsIn(body.content).map(([type, { schema }]) => [type, { schema: prepare(schema, direction) }]);
  return { ...body, description: '', content: Object.fromEntries(content) as JsonObject };
}

function prepare(schema: Json | undefined, direction: Direction): JsonObject {
  if (!isObject(schema)) return {};
  const prepared = mapMembers(schema, (value, keyword) => {
    if (UNUSED.has(keyword)) return undefined;
    if (keyword === 'properties' && isObject(value)) return mapMembers(value, (each) => prepare(each, direction));
    if (VARIANTS.has(keyword) && Array.isArray(value)) return value.map((each) => withTitle(prepare(each, direction)));
    return (keyword === 'items' || keyword === 'additionalProperties') && isObject(value)
      ? prepare(value, direction)
      : value;
  });
  return direction === 'sent' ? markOpenObject(prepared) : markFreeString(prepared);
}

/**
 * Marks an open object with a dummy property. oasdiff does not notice when an object stops accepting further
 * properties, but it notices one that is gone.
 */
function markOpenObject(schema: JsonObject): JsonObject {
  if (schema.type !== 'object' || schema.additionalProperties === false) return schema;
  const properties = isObject(schema.properties) ? schema.properties : {};
  const pattern = isObject(schema.propertyNames) ? schema.propertyNames.pattern : undefined;
  if (typeof pattern !== 'string' || !Object.keys(properties).every((name) => new RegExp(pattern, 'u').test(name)))
    return { ...schema, properties: { ...properties, [ANY_OTHER]: {} } };
  // oasdiff reports any new `propertyNames` pattern as a break, even if it only opens an object that was closed. So the
  // pattern moves into the dummy property's name.
  const names = JSON.stringify(sortKeys(schema.propertyNames ?? null));
  return { ...schema, propertyNames: undefined, properties: { ...properties, [`(others named ${names})`]: {} } };
}

/**
 * Marks a free string with a dummy value. oasdiff does not notice when an enumeration becomes a free string, but it
 * notices a new value.
 */
function markFreeString(schema: JsonObject): JsonObject {
  return schema.type === 'string' && !schema.enum && schema.const === undefined
    ? { ...schema, enum: [ANY_OTHER] }
    : schema;
}

/** Gives a union's variant a title from its type and constants, since oasdiff pairs variants by their titles. */
function withTitle(variant: JsonObject): JsonObject {
  const constants = objectsIn(variant.properties).flatMap(([name, { const: value }]) =>
    value === undefined ? [] : [`${name}=${String(value)}`],
  );
  return { ...variant, title: constants.sort().join(',') || String(variant.type ?? 'any') };
}
