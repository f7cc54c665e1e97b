import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import type { JsonSchema, OpenApiDocument, Operation } from '@tradewind/chassis/http/openapi/document.ts';
import { describeProblems } from '@tradewind/chassis/http/openapi/problems.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Manifest, PublicRoute } from '@tradewind/core/systems/runtime/manifest.ts';
import { schemesOf, withSchemes } from '../callers/security-schemes.ts';
import { describeShapedErrors } from './error-shape.ts';

const FETCH_TIMEOUT_MS = 2_000;
const CACHE_TTL_MS = 30_000;
/** The cache lifetime of the merged OpenAPI document while a service's part is missing. */
const INCOMPLETE_CACHE_TTL_MS = 2_000;

const REFERENCE = /"#\/components\/schemas\/([^"]+)"/g;

const ABOUT_ERRORS = 'Errors are problem details (RFC 9457) with a stable `code`.';

export type PublicApi = Pick<Manifest, 'name' | 'title' | 'version' | 'description' | 'routes' | 'errors' | 'identify'>;

interface ServiceDocument {
  service: string;
  document: OpenApiDocument;
}

/**
 * Creates the OpenAPI document of the public API, merged from those of the services and cached for 30 s. If a service
 * does not answer, its last document is used.
 * @returns a function that returns it as JSON. It throws Problem `service-unavailable` if no service has ever answered.
 */
export function createPublicDocument({
  http,
  clock,
  api,
}: {
  http: HttpClient;
  clock: Clock;
  api: PublicApi;
}): () => Promise<string> {
  const latest = new Map<string, OpenApiDocument>();
  let cached: { json: string; until: number } | undefined;
  let pending: Promise<string> | undefined;

  const fetchAll = async (): Promise<string> => {
    const services = [...new Set(api.routes.map((route) => route.service))];
    const answers = await Promise.all(
      services.map((service) => fetchDocument(http, service, clock.now() + FETCH_TIMEOUT_MS)),
    );
    for (const [index, document] of answers.entries()) if (document) latest.set(services[index] ?? '', document);
    if (latest.size === 0 && services.length > 0)
      throw new Problem('service-unavailable', 'No service has sent its OpenAPI document yet.');
    const sources = services.flatMap((service) => {
      const document = latest.get(service);
      return document ? [{ service, document }] : [];
    });
    const json = JSON.stringify(mergeDocuments(sources, api));
    cached = { json, until: clock.elapsed() + (answers.every(Boolean) ? CACHE_TTL_MS : INCOMPLETE_CACHE_TTL_MS) };
    return json;
  };

  return () => {
    if (cached && clock.elapsed() < cached.until) return Promise.resolve(cached.json);
    pending ??= fetchAll().finally(() => {
      pending = undefined;
    });
    return pending;
  };
}

/**
 * Sets the path prefix as the server of an OpenAPI document in JSON. Without a prefix, the default server, `/`, is
 * right.
 */
export function withServer(document: string, prefix: string): string {
  return prefix === '' ? document : `${document.slice(0, -1)},"servers":${JSON.stringify([{ url: prefix }])}}`;
}

async function fetchDocument(
  http: HttpClient,
  service: string,
  deadline: number,
): Promise<OpenApiDocument | undefined> {
  try {
    const answer = await http.send({
      service,
      method: 'GET',
      path: '/openapi.json',
      headers: { 'x-caller': 'service:gateway' },
      deadline,
    });
    return answer.status === 200 ? (JSON.parse(answer.body.toString()) as OpenApiDocument) : undefined;
  } catch {
    return undefined;
  }
}

/** Merges the operations that are public and have a route in the gateway. */
export function mergeDocuments(sources: ServiceDocument[], api: PublicApi): OpenApiDocument {
  const { routes, errors } = api;
  const own = schemesOf(api.identify);
  const merged: OpenApiDocument = {
    openapi: '3.1.0',
    info: infoOf(api),
    paths: {},
    components: { schemas: {}, securitySchemes: { ...own } },
  };
  for (const { service, document } of sources) {
    const { paths, components } = renameClashingSchemas(service, document, merged.components.schemas);
    Object.assign(merged.components.schemas, components.schemas);
    Object.assign(merged.components.securitySchemes, components.securitySchemes);
    for (const route of routes.filter((each) => each.service === service)) {
      const [path, method] = [route.path, route.method.toLowerCase()];
      const operation = paths[path]?.[method];
      if (operation?.['x-audience'] === 'public')
        merged.paths[path] = { ...merged.paths[path], [method]: withSchemes(asOffered(operation, route, errors), own) };
    }
  }
  const tags = Object.values(merged.paths)
    .flatMap((operations) => Object.values(operations))
    .flatMap((operation) => operation.tags);
  const undescribed = routes
    .filter((route) => !sources.some(({ service }) => service === route.service))
    .map(({ method, path, idempotent = false }) => ({ method, path, idempotent }));
  return {
    ...merged,
    ...(undescribed.length > 0 && { 'x-undescribed-routes': undescribed }),
    tags: [...new Set(tags)].map((tag) => ({ name: tag })),
    components: { ...merged.components, schemas: findReferencedSchemas(merged) },
  };
}

function asOffered(operation: Operation, route: PublicRoute, errors: PublicApi['errors']): Operation {
  const secured = withGatewaySecurity(operation, route);
  return errors && route.ownShape ? describeShapedErrors(secured, errors) : secured;
}

/**
 * Adds the gateway's security requirement: it demands a token for all routes but `tokenOptional` ones, even if the
 * service does not.
 */
function withGatewaySecurity(operation: Operation, { tokenOptional = false }: PublicRoute): Operation {
  if (tokenOptional) return operation;
  return {
    ...operation,
    security: [{ bearer: [] }],
    responses: { ...operation.responses, ...describeProblems(['token-invalid', 'token-missing']) },
  };
}

/** Renames the schemas whose name belongs to a different schema in `taken`. */
function renameClashingSchemas(
  service: string,
  document: OpenApiDocument,
  taken: Record<string, JsonSchema>,
): OpenApiDocument {
  const means = (name: string) => JSON.stringify(document.components.schemas[name]);
  const clashing = Object.keys(document.components.schemas).filter(
    (name) => taken[name] && JSON.stringify(taken[name]) !== means(name),
  );
  if (clashing.length === 0) return document;
  const own = (name: string) => (clashing.includes(name) ? `${service.replaceAll('-', '_')}_${name}` : name);
  const text = JSON.stringify(document).replace(REFERENCE, (_, name: string) => `"#/components/schemas/${own(name)}"`);
  const renamed = JSON.parse(text) as OpenApiDocument;
  renamed.components.schemas = Object.fromEntries(
    Object.entries(renamed.components.schemas).map(([name, schema]) => [own(name), schema]),
  );
  return renamed;
}

/** Returns the schemas that the paths use, directly or through other schemas. */
function findReferencedSchemas({ paths, components }: OpenApiDocument): Record<string, JsonSchema> {
  const kept: Record<string, JsonSchema> = {};
  const visit = (value: unknown): void => {
    for (const [, name = ''] of JSON.stringify(value).matchAll(REFERENCE)) {
      const schema = components.schemas[name];
      if (!schema || kept[name]) continue;
      kept[name] = schema;
      visit(schema);
    }
  };
  visit(paths);
  return Object.fromEntries(Object.entries(kept).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function infoOf({ name, title = name, version = 'unversioned', description = '', errors }: PublicApi) {
  return { title, version, description: errors ? description : `${description} ${ABOUT_ERRORS}`.trimStart() };
}
