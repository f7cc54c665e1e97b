import { expect, test } from '@jest/globals';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import { generateOpenApi as document } from '@tradewind/chassis/http/openapi.ts';
import type { OpenApiDocument } from '@tradewind/chassis/http/openapi/document.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import type { PublicRoute } from '@tradewind/core/systems/runtime/manifest.ts';
import { z } from 'zod';
import { mergeDocuments, createPublicDocument } from './openapi.ts';

const operation = (path: string, item: z.ZodType, more: Partial<Route> = {}): Route =>
  defineRoute({
    method: 'GET',
    path,
    operationId: path,
    summary: '',
    tag: path.slice(1),
    audience: 'public',
    roles: ['customer'],
    problems: [],
    responses: { 200: { description: '', schema: item } },
    handle: () => Promise.resolve({ status: 200 }),
    ...more,
  });
const described = (...routes: Route[]): OpenApiDocument =>
  document({ routes, problems: {} }, { title: '', version: '' });
const named = (id: string, shape: z.core.$ZodLooseShape) => z.strictObject(shape).meta({ id });

const table: PublicRoute[] = [
  { method: 'GET', path: '/a', service: 'one' },
  { method: 'GET', path: '/b', service: 'two' },
];
const one = described(
  operation('/a', named('ItemA', { x: z.string() })),
  operation('/b', named('Stray', {})),
  operation('/c', named('Unrouted', {})),
);
const two = described(
  operation('/b', named('ItemB', { y: z.string() })),
  operation('/a', z.string(), { audience: 'internal' }),
);

test('the public document has the operations that are public and routed, each from its own service', () => {
  const merged = mergeDocuments(
    [
      { service: 'one', document: one },
      { service: 'two', document: two },
    ],
    { name: 'sample', routes: table },
  );
  expect(Object.keys(merged.paths)).toEqual(['/a', '/b']);
  expect(Object.keys(merged.components.schemas)).toEqual(['ItemA', 'ItemB', 'Problem']);
  expect(merged.tags).toEqual([{ name: 'a' }, { name: 'b' }]);
  expect(
    mergeDocuments([{ service: 'two', document: two }], {
      name: 'sample',
      routes: [{ method: 'GET', path: '/a', service: 'two' }],
    }).paths,
  ).toEqual({});
});

test('the routes of a service that has sent no document are named all the same', () => {
  const routes = [
    { method: 'GET', path: '/a', service: 'one' },
    { method: 'POST', path: '/b', service: 'two', idempotent: true },
  ] as const;
  const merged = mergeDocuments([{ service: 'one', document: one }], { name: 'sample', routes: [...routes] });
  expect(merged['x-undescribed-routes']).toEqual([{ method: 'POST', path: '/b', idempotent: true }]);
});

test('an operation is documented with a token if its route needs one, whatever its service says', () => {
  const free = described(operation('/a', z.string(), { roles: [] }), operation('/b', z.string(), { roles: [] }));
  const { paths } = mergeDocuments([{ service: 'one', document: free }], {
    name: 'sample',
    routes: [
      { method: 'GET', path: '/a', service: 'one' },
      { method: 'GET', path: '/b', service: 'one', tokenOptional: true },
    ],
  });
  const refusals = { 'token-invalid': expect.anything(), 'token-missing': expect.anything() };
  expect(paths).toMatchObject({
    '/a': {
      get: {
        security: [{ bearer: [] }],
        responses: { 401: { content: { 'application/problem+json': { examples: refusals } } } },
      },
    },
    '/b': { get: { security: [{}] } },
  });
});

test('two services may have different schemas of the same name', () => {
  const twin = JSON.parse(JSON.stringify(two).replaceAll('ItemB', 'ItemA')) as OpenApiDocument;
  const merged = mergeDocuments(
    [
      { service: 'one', document: one },
      { service: 'two', document: twin },
    ],
    { name: 'sample', routes: table },
  );
  expect(merged.components.schemas).toMatchObject({
    ItemA: { properties: { x: {} } },
    two_ItemA: { properties: { y: {} } },
  });
  expect(merged.paths['/b']?.['get']?.responses['200']?.content?.['application/json']?.schema).toEqual({
    $ref: '#/components/schemas/two_ItemA',
  });
});

test('documents are fetched again after a while, sooner if one is missing; the last one is kept if a service is down', async () => {
  let now = 0;
  const clock = { now: () => now, elapsed: () => now, sleep: () => Promise.resolve(), after: () => () => undefined };
  const asked: string[] = [];
  const up: Record<string, OpenApiDocument> = { one };
  const http = createInProcessHttpClient(
    (service) => () => {
      asked.push(service);
      const body = up[service];
      return Promise.resolve(
        body ? { status: 200, headers: {}, body: JSON.stringify(body) } : { status: 503, headers: {}, body: '' },
      );
    },
    clock,
  );
  const get = createPublicDocument({ http, clock, api: { name: 'sample', routes: table } });
  const paths = async () => Object.keys((JSON.parse(await get()) as OpenApiDocument).paths);

  expect(await Promise.all([paths(), paths()])).toEqual([['/a'], ['/a']]);
  expect(asked).toEqual(['one', 'two']);
  up['two'] = two;
  now += 2_000;
  expect(await paths()).toEqual(['/a', '/b']);
  delete up['one'];
  now += 29_999;
  expect(await paths()).toEqual(['/a', '/b']);
  expect(asked).toHaveLength(4);
  now += 1;
  expect(await paths()).toEqual(['/a', '/b']);
  expect(asked).toHaveLength(6);
});
