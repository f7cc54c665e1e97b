import { createServer, IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { once } from 'node:events';
import { afterEach, expect, test } from '@jest/globals';
import express, { type Express, type RequestHandler } from 'express';
import { chain } from '../node/middleware.ts';
import { createPages } from './pages.ts';

const page: RequestHandler = (_request, response) => void response.send('page');
let server: Server;
afterEach(() => {
  server.closeAllConnections();
  server.close();
});

/**
 * Serves the pages. Behind them, a handler tells whether Express has seen the request: Express changes its prototype.
 */
async function serve(mount: (app: Express) => void): Promise<(path: string, method?: string) => Promise<Response>> {
  server = createServer(
    chain([createPages(mount)], (request, response) =>
      response.end(Object.getPrototypeOf(request) === IncomingMessage.prototype ? 'handler' : 'handler after Express'),
    ),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return (path, method = 'GET') => fetch(`http://127.0.0.1:${port}${path}`, { method });
}

const cases: [what: string, mount: (app: Express) => unknown, pages: string[], others: string[]][] = [
  [
    'a path',
    (app) => app.get('/docs', page),
    ['/docs', '/DOCS/', '/docs?a=/b'],
    ['/docs/a', '/docsa', '/', '/a?/docs'],
  ],
  ['the root', (app) => app.get('/', page), ['/', '/?a'], ['/orders']],
  ['a parameter', (app) => app.get('/traces/:id', page), ['/traces/1'], ['/orders/1']],
  ['an optional part', (app) => app.get('/file{.:type}', page), ['/file', '/file.txt'], ['/orders']],
  ['a wildcard', (app) => app.all('/files/*rest', page), ['/files/a/b'], ['/orders']],
  ['an escaped character', (app) => app.get('/a\\:b', page), ['/a:b'], ['/orders']],
  ['a regular expression', (app) => app.get(/^\/$|\.css$/, page), ['/', '/a.css'], ['/orders']],
  ['middleware at several paths', (app) => app.use(['/a', '/b/'], page), ['/a', '/a/1', '/b'], ['/orders']],
  ['middleware without a path', (app) => app.use([page]), ['/', '/orders'], []],
  ['a router', (app) => app.use('/a', express.Router().get('/b', page)), ['/a/b'], ['/b']],
  ['another app', (app) => app.use('/a', express().get('/b', page)), ['/a/b'], ['/b']],
  ['chained calls', (app) => app.set('a', 1).get('/a', page).route('/b').get(page), ['/a', '/b'], ['/orders']],
  ["the app's own router", (app) => app.router.get('/a', page), ['/a'], []],
];

test.each(cases)(
  'pages at %s are served, and other requests do not pass through Express',
  async (_, mount, pages, others) => {
    const ask = await serve(mount);
    for (const path of pages) expect([path, await (await ask(path)).text()]).toEqual([path, 'page']);
    for (const path of others) expect([path, await (await ask(path)).text()]).toEqual([path, 'handler']);
  },
);

test("another method at a page's path goes on to the handler, and Express answers OPTIONS and HEAD", async () => {
  const ask = await serve((app) => app.get('/docs', page));
  expect(await (await ask('/docs', 'POST')).text()).toBe('handler after Express');
  expect((await ask('/docs', 'OPTIONS')).headers.get('allow')).toBe('GET, HEAD');
  expect((await ask('/docs', 'HEAD')).headers.get('content-length')).toBe('4');
});

test('a page that is added later is served', async () => {
  const apps: Express[] = [];
  const ask = await serve((app) => apps.push(app));
  apps[0]?.get('/late', page);
  expect(await (await ask('/late')).text()).toBe('page');
});

test('a parameter that cannot be decoded gets 404', async () => {
  const ask = await serve((app) => app.get('/traces/:id', page));
  expect((await ask('/traces/%E0')).status).toBe(404);
});
