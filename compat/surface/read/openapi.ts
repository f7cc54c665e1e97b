import type { JsonObject } from '@tradewind/evolution/json.ts';
import { withoutProse } from '@tradewind/evolution/schema/prose.ts';
import { poll } from '../../../test/harness/wait-until.ts';
import type { RunningPlatform } from '../running/platform.ts';
import type { RunningProcess } from '../running/processes.ts';
import { objectsIn, type Fact, type Part } from '../surface.ts';

/** Reads the public OpenAPI document from the gateway, and from each service the operations that are not public. */
export async function readOpenApi(platform: RunningPlatform, processes: RunningProcess[]): Promise<Part> {
  const services = new Map<string, JsonObject>();
  for (const { name, api } of processes)
    if (api && name !== 'gateway') services.set(name, await poll(`the document of ${name}`, () => fetchDocument(api)));
  // On a busy machine, the gateway leaves out the services that are slow to send their documents.
  const gateway = await poll('a public document with every service in it', async () => {
    const document = await fetchDocument(platform.gateway);
    return document && [...services.values()].every((each) => isMergedInto(document, each)) ? document : undefined;
  });
  const own = [...services].map(([name, document]) => [name, withoutOperationsOf(gateway, document)] as const);
  const documents = [['gateway', gateway] as const, ...own];
  return {
    apis: Object.fromEntries(documents.map(([name, document]) => [name, withoutProse(document)])),
    facts: Object.fromEntries(documents.flatMap(([, document]) => describeProblems(document))),
  };
}

async function fetchDocument(origin: string): Promise<JsonObject | undefined> {
  const answer = await fetch(`${origin}/openapi.json`, { headers: { 'x-caller': 'service:gateway' } });
  const { paths, components } = (await answer.json()) as JsonObject;
  if (answer.status >= 500) return undefined;
  if (!answer.ok) throw new Error(`${origin}/openapi.json answers ${answer.status}.`);
  return { paths, components };
}

/**
 * Describes the problem codes of each operation. No schema lists them: they are the names of each response's examples.
 */
function describeProblems(document: JsonObject): [string, Fact][] {
  return operationsOf(document).map(({ path, method, operation }) => {
    const problems = objectsIn(operation.responses).flatMap(([status, { content }]) =>
      objectsIn(content)
        .flatMap(([type, { examples }]) => (type === 'application/problem+json' ? objectsIn(examples) : []))
        .map(([code]) => `${status} ${code}`),
    );
    return [`${method.toUpperCase()} ${path}`, { problems: problems.sort() }];
  });
}

function operationsOf(document: JsonObject): { path: string; method: string; operation: JsonObject }[] {
  return objectsIn(document.paths).flatMap(([path, operations]) =>
    objectsIn(operations).map(([method, operation]) => ({ path, method, operation })),
  );
}

function hasOperation(document: JsonObject, { path, method }: { path: string; method: string }): boolean {
  return operationsOf(document).some((each) => each.path === path && each.method === method);
}

function isMergedInto(gateway: JsonObject, service: JsonObject): boolean {
  const offered = operationsOf(service).filter(({ operation }) => operation['x-audience'] === 'public');
  return offered.length === 0 || offered.some((each) => hasOperation(gateway, each));
}

function withoutOperationsOf(gateway: JsonObject, document: JsonObject): JsonObject {
  const paths: Record<string, JsonObject> = {};
  for (const each of operationsOf(document))
    if (!hasOperation(gateway, each)) paths[each.path] = { ...paths[each.path], [each.method]: each.operation };
  return Object.keys(paths).length > 0 ? { ...document, paths } : {};
}
