import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, expect, test } from '@jest/globals';
import { listen, type ListeningServer, type ListenOptions } from '@tradewind/chassis/http/express/listen.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { mountConsoleProxy } from './console.ts';

/** Linux answers on all of 127.0.0.0/8, so this address can stand for another pod, such as an ingress. */
const ANOTHER_POD = '127.0.0.9';
const onLinux = process.platform === 'linux' ? test : test.skip;
const servers: ListeningServer[] = [];
afterAll(() => Promise.all(servers.map((each) => each.stop())));

async function serve(mounts?: ListenOptions['mounts']): Promise<string> {
  const echo: Parameters<typeof listen>[0] = ({ headers }) =>
    Promise.resolve({ status: 200, headers: {}, body: JSON.stringify(headers) });
  const server = await listen(echo, { port: 0, clock, ...(mounts && { mounts }) });
  servers.push(server);
  return server.url;
}

async function askSession(access: 'private' | 'open', localAddress: string) {
  const console = await serve();
  const gateway = await serve((app) => mountConsoleProxy(app, console, access));
  const headers = { host: 'localhost', 'x-console-secret': 'sesame', 'x-forwarded-for': '127.0.0.1' };
  const sent = request(`${gateway}/console/api/session`, { localAddress, headers, agent: false }).end();
  const [answer] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: answer.statusCode, body: JSON.parse(await text(answer)) as unknown };
}

test('a port-forward reaches the console, with its host and secret', async () => {
  expect(await askSession('private', '127.0.0.1')).toMatchObject({
    status: 200,
    body: { host: 'localhost', 'x-console-secret': 'sesame' },
  });
});

onLinux('another pod is refused whatever its headers say, unless the console is open', async () => {
  expect(await askSession('private', ANOTHER_POD)).toMatchObject({ status: 403, body: { code: 'forbidden' } });
  expect(await askSession('open', ANOTHER_POD)).toMatchObject({ status: 200 });
});
