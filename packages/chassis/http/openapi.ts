import type { z } from 'zod';
import type { Service } from '../service.ts';
import { CLIENT_ADDRESS } from './named-headers.ts';
import { DEFAULT_KEYS_KEPT } from './idempotency.ts';
import { Components } from './openapi/components.ts';
import type {
  JsonSchema,
  OpenApiDocument,
  OpenApiInfo,
  Operation,
  Parameter,
  ResponseObject,
} from './openapi/document.ts';
import { describeEventStream, lastEventId } from './openapi/event-stream.ts';
import { conditionParameters, describeConditionalGet } from './openapi/preconditions.ts';
import { problemResponses, problemSchema } from './openapi/problems.ts';
import { parametersOf } from './path-template.ts';
import { queryStyleOf, type QueryStyle } from './query-style.ts';
import type { ResponseSpec, Route } from './route.ts';

type DescribedService = Pick<Service, 'routes' | 'problems' | 'keysKept'>;

function describeIdempotencyKey(required: boolean, kept = DEFAULT_KEYS_KEPT): Parameter {
  return {
    name: 'Idempotency-Key',
    in: 'header',
    required,
    description: `One key per intended effect; \`k\` and \`"k"\` are the same key. For ${kept}, the same request under the same key gets the first answer again. After that it has a second effect.`,
    schema: { type: 'string', minLength: 1, maxLength: 128, pattern: '^[!-~]+$' },
  };
}

/** Generates a service's OpenAPI 3.1 document from its routes and the zod schemas that validate their requests. */
export function generateOpenApi(service: DescribedService, info: OpenApiInfo): OpenApiDocument {
  const components = new Components();
  components.add('Problem', problemSchema);
  const paths: OpenApiDocument['paths'] = {};
  for (const route of service.routes)
    paths[route.path] = {
      ...paths[route.path],
      [route.method.toLowerCase()]: describeOperation(route, service, components),
    };
  return {
    openapi: '3.1.0',
    info,
    tags: [...new Set(service.routes.map((route) => route.tag))].map((name) => ({ name })),
    paths,
    components: {
      schemas: components.schemas,
      securitySchemes: { bearer: { type: 'http', scheme: 'bearer', bearerFormat: 'JWT' } },
    },
  };
}

function describeOperation(route: Route, { problems, keysKept }: DescribedService, components: Components): Operation {
  const { operationId, summary, tag, audience, body, rawBody } = route;
  const responses = mergeResponses(describeResponses(route, components), problemResponses(route, problems));
  return {
    operationId,
    summary,
    tags: [tag],
    'x-audience': audience,
    ...(route.idField !== undefined && {
      'x-id-field': route.idField,
      ...(route.impliesId && { 'x-implies-id': true }),
    }),
    security: describeSecurity(route),
    parameters: describeParameters(route, components, keysKept),
    ...(body
      ? {
          requestBody: {
            required: !body.safeParse(undefined).success,
            content: { 'application/json': { schema: components.schema(body) } },
          },
        }
      : {}),
    ...(rawBody && { requestBody: { description: rawBody, required: true, content: { '*/*': { schema: {} } } } }),
    responses: route.answersFreely ? allowAnyAnswer(responses) : responses,
  };
}

function allowAnyAnswer(responses: Record<string, ResponseObject>): Record<string, ResponseObject> {
  const widened = Object.entries(responses).map(([status, response]): [string, ResponseObject] => [
    status,
    response.content ? { ...response, content: { ...response.content, '*/*': { schema: {} } } } : response,
  ]);
  return { ...Object.fromEntries(widened), default: { description: 'Any other answer.' } };
}

function describeSecurity({ roles, takesToken }: Route): Operation['security'] {
  return [
    ...(roles.length === 0 || roles.includes('anonymous') ? [{}] : []),
    ...(roles.length > 0 || takesToken ? [{ bearer: [] }] : []),
  ];
}

function describeParameters(route: Route, components: Components, keysKept: string | undefined): Parameter[] {
  const names = parametersOf(route.path);
  const known = route.params ? propertiesOf(route.params, components).properties : {};
  return [
    ...names.map((name): Parameter => ({
      name,
      in: 'path',
      required: true,
      ...splitDescription(known[name] ?? { type: 'string' }),
    })),
    ...(route.query ? describeQuery(route.query, components) : []),
    ...describeHeaders(route, keysKept),
    ...conditionParameters(route),
    ...(route.live ? [lastEventId] : []),
  ];
}

function describeHeaders(route: Route, keysKept: string | undefined): Parameter[] {
  const { headers = [], optionalHeaders = [], idempotent = false, keyOptional } = route;
  return [
    ...[...headers, ...optionalHeaders]
      .filter((name) => !['cookie', CLIENT_ADDRESS].includes(name.toLowerCase()))
      .map((name): Parameter => ({
        name,
        in: 'header',
        required: headers.includes(name),
        schema: { type: 'string' },
      })),
    ...(idempotent || keyOptional ? [describeIdempotencyKey(idempotent, keysKept)] : []),
  ];
}

function describeQuery(query: z.ZodType, components: Components): Parameter[] {
  const { properties, required } = propertiesOf(query, components);
  const { shape = {} } = query as { shape?: z.core.$ZodShape };
  return Object.entries(properties).map(([name, property]) => {
    const { schema, ...described } = splitDescription(property);
    const style = shape[name] ? queryStyleOf(shape[name]) : 'form';
    return { name, in: 'query', required: required.includes(name), ...described, ...describeStyle(style, schema) };
  });
}

function describeStyle(style: QueryStyle, schema: JsonSchema): Partial<Parameter> {
  if (style === 'json') return { content: { 'application/json': { schema } } };
  return style === 'deepObject' ? { style, explode: true, schema } : { schema };
}

function propertiesOf(
  schema: z.ZodType,
  components: Components,
): { properties: Record<string, JsonSchema>; required: string[] } {
  const { properties = {}, required = [] } = components.schema(schema);
  return { properties: properties as Record<string, JsonSchema>, required: required as string[] };
}

function splitDescription(schema: JsonSchema): { description?: string; schema: JsonSchema } {
  const { description, ...rest } = schema;
  return typeof description === 'string' ? { description, schema: rest } : { schema: rest };
}

function describeResponses({ method, responses, live }: Route, components: Components): Record<string, ResponseObject> {
  const described = Object.fromEntries(
    Object.entries(responses).map(([status, spec]) => [status, describeResponse(spec, components)]),
  );
  return method === 'GET' ? describeConditionalGet(live ? describeEventStream(described) : described) : described;
}

function describeResponse(
  { description, schema, contentTypes, headers }: ResponseSpec,
  components: Components,
): ResponseObject {
  const json = schema && components.schema(schema);
  const types = contentTypes ?? (json ? ['application/json'] : []);
  return {
    description,
    ...(headers
      ? {
          headers: Object.fromEntries(
            Object.entries(headers).map(([name, text]) => [name, { description: text, schema: { type: 'string' } }]),
          ),
        }
      : {}),
    ...(types.length
      ? {
          content: Object.fromEntries(
            types.map((type) => [type, { schema: (type.includes('json') ? json : undefined) ?? { type: 'string' } }]),
          ),
        }
      : {}),
  };
}

/** Merges a route's responses with those of its problems. If both have the same status, one response describes both. */
function mergeResponses(
  own: Record<string, ResponseObject>,
  problems: Record<string, ResponseObject>,
): Record<string, ResponseObject> {
  const all = { ...own };
  for (const [status, problem] of Object.entries(problems)) {
    const known = all[status];
    all[status] = known
      ? {
          description: `${known.description}\n\n${problem.description}`,
          headers: { ...known.headers, ...problem.headers },
          content: { ...known.content, ...problem.content },
        }
      : problem;
  }
  return all;
}
