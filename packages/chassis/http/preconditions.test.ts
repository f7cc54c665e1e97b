import { beforeEach, expect, test } from '@jest/globals';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { seededRandom } from '../random/seeded.ts';
import { systemClock as clock } from '../system/clock.ts';
import { createServiceHandler } from './handler.ts';
import type { Handler } from './raw.ts';
import { defineRoute, type Route } from './route.ts';

/** A page that can be read as JSON and as text, edited on the version that it has, and printed. */
let page: { version: number; text: string };
let handler: Handler;

const common = {
  tag: 'page',
  audience: 'public' as const,
  roles: [],
  problems: [],
  summary: '',
  responses: { 200: { description: '' } },
};
const routes: Route[] = [
  defineRoute({
    ...common,
    method: 'GET',
    path: '/page',
    operationId: 'getPage',
    handle: ({ headers }) =>
      Promise.resolve({
        status: 200,
        headers: { etag: `"${page.version}"`, vary: 'accept', 'content-language': 'en' },
        body: headers['accept'] === 'text/plain' ? page.text : page,
      }),
  }),
  defineRoute({
    ...common,
    method: 'PUT',
    path: '/page',
    operationId: 'editPage',
    conditional: true,
    handle: ({ checkVersion }) => {
      checkVersion?.(page.version);
      page = { version: page.version + 1, text: 'edited' };
      return Promise.resolve({ status: 204 });
    },
  }),
  defineRoute({
    ...common,
    method: 'POST',
    path: '/page/print',
    operationId: 'printPage',
    handle: () => Promise.resolve({ status: 204 }),
  }),
  defineRoute({
    ...common,
    method: 'GET',
    path: '/pages',
    operationId: 'listPages',
    handle: () => Promise.resolve({ status: 200, body: [page.text] }),
  }),
];

beforeEach(() => {
  page = { version: 3, text: 'hello' };
  handler = createServiceHandler(
    { name: 'pages', routes, problems: {} },
    { clock, random: seededRandom(1), logger: pino({ level: 'silent' }), metrics: new Registry() },
  );
});

const send = (method: string, path: string, headers: Record<string, string> = {}) =>
  handler({ method, path, headers, body: Buffer.alloc(0) });
const tagOf = async (path: string, headers: Record<string, string> = {}) =>
  (await send('GET', path, headers)).headers['etag'] ?? '';

test('each body has an ETag of its own, for as long as it is the same', async () => {
  const tags = [await tagOf('/page'), await tagOf('/page', { accept: 'text/plain' }), await tagOf('/pages')];
  expect(new Set(tags).size).toBe(3);
  expect(await tagOf('/page')).toBe(tags[0]);
  page = { ...page, text: 'hello again' };
  expect(await tagOf('/page')).not.toBe(tags[0]);
  expect(await tagOf('/pages')).not.toBe(tags[2]);
});

test('a GET for a body that the client has is 304, with the headers that its cache needs', async () => {
  const first = await send('GET', '/page');
  const tag = first.headers['etag'] ?? '';
  for (const method of ['GET', 'HEAD'])
    for (const known of [tag, `W/${tag}`, `"a,b", ${tag}`, '*']) {
      const { status, headers, body } = await send(method, '/page', { 'if-none-match': known });
      expect([known, status, body]).toEqual([known, 304, '']);
      expect(headers).toMatchObject({ etag: tag, vary: 'accept', 'cache-control': 'private, no-cache' });
      expect(headers).not.toHaveProperty('content-type');
      expect(headers).not.toHaveProperty('content-length');
    }
  for (const other of ['"3"', '"a", W/"b"', tag.replaceAll('"', ''), ''])
    expect(await send('GET', '/page', { 'if-none-match': other })).toMatchObject({ status: 200, body: first.body });
});

test('a GET with If-Match gets that body or 412', async () => {
  const tag = await tagOf('/page');
  expect((await send('GET', '/page', { 'if-match': tag })).status).toBe(200);
  expect((await send('GET', '/page', { 'if-match': tag, 'if-none-match': tag })).status).toBe(304);
  expect((await send('GET', '/page', { 'if-match': '"other"', 'if-none-match': tag })).status).toBe(412);
  expect((await send('GET', '/page', { 'if-match': `W/${tag}` })).status).toBe(200);
});

test.each<[string, (tag: string) => Record<string, string>, number]>([
  ['no condition', () => ({}), 204],
  ['the tag that was read', (tag) => ({ 'if-match': tag }), 204],
  ['a list with it', (tag) => ({ 'if-match': `"x", ${tag}` }), 204],
  ['the version alone', () => ({ 'if-match': '"3"' }), 204],
  ['any version', () => ({ 'if-match': '*' }), 204],
  ['any version, said twice', () => ({ 'if-match': '*, *' }), 204],
  ['a later version that begins alike', () => ({ 'if-match': '"33.x"' }), 412],
  ['an earlier version', () => ({ 'if-match': '"2"' }), 412],
  ['no tag at all', () => ({ 'if-match': '3' }), 412],
  ['none yet', () => ({ 'if-none-match': '*' }), 412],
  ['not this version', (tag) => ({ 'if-none-match': `W/${tag}` }), 412],
  ['not another version', () => ({ 'if-none-match': '"2"' }), 204],
])('a write on the condition of %s', async (_, condition, status) => {
  const answer = await send('PUT', '/page', condition(await tagOf('/page')));
  expect(answer.status).toBe(status);
  expect(page.text).toBe(status === 204 ? 'edited' : 'hello');
});

test.each<[string, (tag: string) => string]>([
  ['NGINX', (tag) => `W/${tag}`],
  ['Apache', (tag) => tag.replace(/"$/, '-gzip"')],
  ['Apache with Brotli', (tag) => tag.replace(/"$/, '-br"')],
  ['Jetty', (tag) => tag.replace(/"$/, '--gzip"')],
  ['two proxies', (tag) => `W/${tag.replace(/"$/, '-zstd"')}`],
])('a tag works as it comes from %s, until the resource changes', async (_, compress) => {
  const tag = compress(await tagOf('/page'));
  const list = `"other", ${tag}`;
  expect(await send('GET', '/page', { 'if-none-match': list })).toMatchObject({
    status: 304,
    headers: { etag: tag.replace('W/', '') },
  });
  expect((await send('PUT', '/page', { 'if-match': list })).status).toBe(204);
  expect((await send('GET', '/page', { 'if-none-match': list })).status).toBe(200);
  expect((await send('PUT', '/page', { 'if-match': list })).body).toContain('has changed');
});

test.each([
  [{ 'if-match': '3.abc' }, 'with its double quotes'],
  [{ 'if-match': '' }, 'a proxy may have removed it'],
  [{ 'if-match': 'W/"3-1a2b"' }, 'names no version'],
  [{ 'if-none-match': '*' }, 'If-None-Match rules out'],
])('the refusal of %j names its cause', async (headers, cause) => {
  expect(await send('PUT', '/page', headers)).toMatchObject({ status: 412, body: expect.stringContaining(cause) });
});

test.each([
  ['If-Match', '"3"'],
  ['If-Match', '*'],
  ['If-None-Match', '"3"'],
  ['If-None-Match', '*'],
])('a write that cannot check %s: %s refuses it rather than ignore it', async (name, tag) => {
  const answer = await send('POST', '/page/print', { [name.toLowerCase()]: tag });
  expect(answer).toMatchObject({ status: 412, body: expect.stringContaining(`does not support ${name}`) });
});

test('a missing resource is 404, whatever the conditions', async () => {
  expect(await send('GET', '/nowhere', { 'if-match': '"1"', 'if-none-match': '*' })).toMatchObject({ status: 404 });
});
