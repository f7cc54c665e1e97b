import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, test } from '@jest/globals';
import { systemClock } from '../../system/clock.ts';
import { withHealth } from '../health.ts';
import type { Handler, RawRequest } from '../raw.ts';
import { listen, type ListenOptions } from './listen.ts';

const options: ListenOptions = { port: 0, clock: systemClock };

/** Runs `use` with the address of a server that records the requests it receives. */
async function serving<T>(
  handler: Handler,
  use: (url: string, port: number) => Promise<T>,
  more: Partial<ListenOptions> = {},
): Promise<T> {
  const server = await listen(handler, { ...options, ...more });
  try {
    return await use(server.url, server.port);
  } finally {
    await server.stop();
  }
}

const kept: RawRequest[] = [];
const keep: Handler = (request) => {
  kept.push(request);
  return Promise.resolve({ status: 201, headers: { 'x-mine': 'yes' }, body: 'héllo' });
};

/** Writes bytes on a socket and returns all that comes back until the other end closes. */
function raw(port: number, text: string): Promise<string> {
  return new Promise((resolve) => {
    let got = '';
    const socket = connect(port, '127.0.0.1', () => void socket.write(text));
    socket.on('data', (chunk) => {
      got += chunk.toString();
    });
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(got));
  });
}

test('a request arrives as it was sent, and the answer goes back as it is', async () => {
  await serving(keep, async (url) => {
    const answer = await fetch(`${url}/a%2Fb/../c?d=%20`.replace('/../', '/..%2f'), {
      method: 'PUT',
      body: Buffer.from([0, 255, 10]),
      headers: { 'X-Given': 'ü'.normalize('NFD').slice(0, 1) },
    });
    expect([
      answer.status,
      await answer.text(),
      answer.headers.get('x-mine'),
      answer.headers.get('content-length'),
    ]).toEqual([201, 'héllo', 'yes', '6']);
    expect(answer.headers.get('x-powered-by')).toBeNull();
    expect(kept.at(-1)).toMatchObject({
      method: 'PUT',
      path: '/a%2Fb/..%2fc?d=%20',
      headers: { 'x-given': 'u' },
      body: Buffer.from([0, 255, 10]),
      remote: '127.0.0.1',
    });
  });
});

test('a body that is too large is answered 413 without reaching the handler', async () => {
  const before = kept.length;
  await serving(keep, async (url, port) => {
    const answer = await fetch(url, { method: 'POST', body: Buffer.alloc(200_000) });
    expect([answer.status, await answer.json()]).toMatchObject([413, { code: 'body-too-large' }]);
    // A body far beyond the limit is not read, so only a client that reads while it sends sees the answer.
    const begun = 'POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 2000000000\r\n\r\nbegun';
    expect(await raw(port, begun)).toMatch(/^HTTP\/1.1 413 .*body-too-large/s);
  });
  expect(kept.length).toBe(before);
});

test('a body of the limit itself arrives; one byte more, sent in chunks of unknown length, does not', async () => {
  const chunked = (size: number) =>
    new ReadableStream<Uint8Array>({
      start(controller) {
        for (let sent = 0; sent < size; sent += 1024) controller.enqueue(new Uint8Array(Math.min(1024, size - sent)));
        controller.close();
      },
    });
  await serving(keep, async (url) => {
    const send = async (size: number) =>
      (await fetch(url, { method: 'POST', body: chunked(size), duplex: 'half' } as RequestInit)).status;
    expect([await send(100 * 1024), await send(100 * 1024 + 1)]).toEqual([201, 413]);
  });
});

test('a client that sends Expect: 100-continue gets 413 for a large body before it sends it', async () => {
  await serving(keep, async (_, port) => {
    const head = (length: number) =>
      `POST / HTTP/1.1\r\nHost: x\r\nConnection: close\r\nExpect: 100-continue\r\nContent-Length: ${length}\r\n\r\n`;
    expect(await raw(port, head(200_000))).toMatch(/^HTTP\/1.1 413 /);
    expect(await raw(port, `${head(2)}ok`)).toMatch(/^HTTP\/1.1 100 Continue\r\n\r\nHTTP\/1.1 201 /);
  });
});

test('a header that is sent twice is not read as its first value', async () => {
  await serving(keep, async (_, port) => {
    const twice = 'Authorization: Bearer a\r\nAuthorization: Bearer b\r\nContent-Type: text/a\r\nContent-Type: text/b';
    await raw(port, `GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n${twice}\r\n\r\n`);
  });
  expect(kept.at(-1)?.headers).toMatchObject({ authorization: 'Bearer a, Bearer b', 'content-type': 'text/a, text/b' });
});

test('a client that disconnects while it sends its body does not affect others', async () => {
  const before = kept.length;
  await serving(keep, async (url, port) => {
    await new Promise<void>((resolve) => {
      const socket = connect(port, '127.0.0.1', () =>
        socket.write('POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nhalf', () => {
          socket.destroy();
          resolve();
        }),
      );
    });
    expect((await fetch(url)).status).toBe(201);
  });
  expect(kept.length).toBe(before + 1);
});

test('what is not HTTP is refused with a problem', async () => {
  await serving(keep, async (_, port) => {
    expect(await raw(port, 'nonsense\r\n\r\n')).toMatch(/^HTTP\/1.1 400 .*"code":"malformed-http"/s);
    expect(
      await raw(port, 'POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n'),
    ).toMatch(/^HTTP\/1.1 400 .*"code":"malformed-http"/s);
    expect(await raw(port, `GET / HTTP/1.1\r\nHost: x\r\nX-Long: ${'x'.repeat(20_000)}\r\n\r\n`)).toMatch(
      /^HTTP\/1.1 431 .*"code":"headers-too-large"/s,
    );
  });
});

test('pages get the host and the path of a target in the absolute form', async () => {
  const mounts: ListenOptions['mounts'] = (app) =>
    void app.get('/page', ({ host, originalUrl }, response) => void response.send(`${host} ${originalUrl}`));
  const request = 'GET http://shop:81/page?a HTTP/1.1\r\nHost: proxy\r\nConnection: close\r\n\r\n';
  expect(await serving(keep, (_, port) => raw(port, request), { mounts })).toMatch(/\r\nshop:81 \/page\?a$/);
});

test.each([
  [{}, 'timeout=65'],
  [{ keepAliveTimeoutMs: 620_000 }, 'timeout=620'],
])('with %j, an idle connection is kept for %s', async (more, told) => {
  expect(await serving(keep, async (url) => (await fetch(url)).headers.get('keep-alive'), more)).toBe(told);
});

test('while it drains, it accepts new connections, and closes each after its response', async () => {
  const server = await listen(keep, options);
  server.drain();
  // This resolves only once the connection has ended.
  const answers = await raw(server.port, 'GET / HTTP/1.1\r\nHost: x\r\n\r\n');
  expect(answers).toMatch(/^HTTP\/1.1 201 .*\r\nconnection: close\r\n/s);
  await server.stop();
});

test('a port that is in use has an error of its own', async () => {
  await serving(keep, async (_, port) => {
    await expect(listen(keep, { ...options, port })).rejects.toMatchObject({
      code: 'port-in-use',
      message: `another program listens on 127.0.0.1:${port}`,
    });
    await expect(listen(keep, { ...options, port, setting: 'ADMIN_PORT' })).rejects.toThrow(
      `:${port}, which ADMIN_PORT names`,
    );
  });
});

test('a server for both families reports a client of IPv4 by its plain address', async () => {
  const echo: Handler = ({ remote = '' }) => Promise.resolve({ status: 200, headers: {}, body: remote });
  const server = await listen(echo, { ...options, host: '::' });
  const client = await (await fetch(`http://127.0.0.1:${server.port}`)).text();
  await server.stop();
  expect(client).toBe('127.0.0.1');
});

test('mounted pages come first, and their errors show no stack trace', async () => {
  const mounts: ListenOptions['mounts'] = (app) => {
    app.get('/page', (_, response) => void response.send('a page'));
    app.get('/broken', () => {
      throw new Error('secret');
    });
  };
  await serving(
    keep,
    async (url) => {
      expect(await (await fetch(`${url}/page`)).text()).toBe('a page');
      const broken = await fetch(`${url}/broken`);
      expect([broken.status, await broken.text()]).toEqual([500, expect.not.stringMatching(/secret|at /)]);
      expect((await fetch(`${url}/other`)).status).toBe(201);
    },
    { mounts },
  );
});

test('middleware sees what goes to the handler, and no page', async () => {
  const seen: (string | undefined)[] = [];
  await serving(
    keep,
    async (url) => {
      for (const path of ['/page', '/orders', '/refused', '/broken']) await fetch(url + path);
      expect((await fetch(`${url}/refused`)).status).toBe(403);
      expect((await fetch(`${url}/broken`)).status).toBe(500);
    },
    {
      mounts: (app) => void app.get('/page', (_, response) => void response.send('a page')),
      middleware: [
        ({ url }, _, next) => {
          seen.push(url);
          next(url === '/broken' ? new Error('it broke') : undefined);
        },
        ({ url }, response, next) => (url === '/refused' ? void response.writeHead(403).end() : next()),
      ],
    },
  );
  expect(seen).toEqual(['/orders', '/refused', '/broken', '/refused', '/broken']);
});

test('health says live always, ready with reasons why not', async () => {
  let reasons = ['store-unavailable'];
  await serving(withHealth(keep, { unreadyReasons: () => Promise.resolve(reasons) }), async (url) => {
    const get = async (path: string) => {
      const answer = await fetch(url + path);
      return [answer.status, await answer.json()];
    };
    expect(await get('/health/live')).toEqual([200, { status: 'live' }]);
    expect(await get('/health/ready')).toEqual([503, { status: 'unready', reasons: ['store-unavailable'] }]);
    reasons = [];
    expect(await get('/health/ready')).toEqual([200, { status: 'ready' }]);
    expect((await fetch(`${url}/else`)).status).toBe(201);
  });
});

test('at the limit for unfinished bodies the oldest get 503, and a body that arrives in pieces gets through', async () => {
  const head = 'POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 10001\r\n\r\n';
  const bodies = { limitOf: () => 20_000, unfinishedBytes: 35_000 };
  const statuses = await serving(
    keep,
    async (_, port) => {
      const answers = [];
      for (let count = 0; count < 5; count += 1) {
        const socket = connect(port, '127.0.0.1').on('error', () => undefined);
        answers.push({ socket, status: once(socket, 'data').then(([text]) => String(text).split(' ')[1]) });
        socket.write(head + 'x'.repeat(10_000));
        // The answer to a later request shows that the server has read this one.
        await raw(port, 'GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n');
      }
      for (const { socket } of answers) socket.write('x');
      return Promise.all(answers.map(({ status }) => status));
    },
    { bodies },
  );
  expect(statuses).toEqual(['503', '503', '201', '201', '201']);
});
