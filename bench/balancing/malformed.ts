import { connect } from 'node:net';
import type { Benchmark } from '../benchmark.ts';
import { startGateway } from './proxies/gateway.ts';
import type { ProxyOptions } from './proxies/proxy.ts';
import { findSides, OURS, withScratch } from './sides.ts';
import { withStanding, type Standing } from './standing.ts';

const SILENCE_MS = 1_000;

/** Compares how each proxy handles requests that no well-behaved client sends. */
export const malformed: Benchmark = ({ say }) =>
  withScratch(async ({ folder, issuer }) => {
    const token = await issuer.issue({ customer: 'c-1' });
    const start = (options: ProxyOptions) => startGateway({ ...options, settings: { TRUSTED_PROXIES: '' } });
    const sides = [...findSides(say), [OURS, start] as const];
    const standing = [...new Map(sides)].map(([name, each]) => ({
      name,
      start: each,
      folder,
      behaviour: { workers: 10, serviceMs: 0 },
    }));
    return withStanding(standing, async (all) => {
      const table = [['request', ...all.map(({ name }) => name)]];
      for (const [what, text] of Object.entries(requests)) {
        const cells = [];
        for (const side of all)
          cells.push(
            await describe(
              side,
              text({ token, port: new URL(side.proxy.origin).port, replica: side.replicas[0]?.port ?? 0 }),
            ),
          );
        table.push([what, ...cells]);
      }
      return { title: 'Malformed requests', method, runs: 1, rows: [], table, limits };
    });
  });

interface Own {
  token: string;
  /** The port of the proxy under test. */
  port: string;
  replica: number;
}

const head = (line: string, { token, port }: Own, ...more: string[]) =>
  [
    line,
    `Host: 127.0.0.1:${port}`,
    `Authorization: Bearer ${token}`,
    'Content-Type: application/json',
    ...more,
    '',
    '',
  ].join('\r\n');
const SECOND = 'GET /products HTTP/1.1\r\nHost: x\r\n\r\n';
const post = 'POST /orders HTTP/1.1';
const get = 'GET /products HTTP/1.1';

/**
 * The malformed requests, each sent exactly as written. `SECOND` is in the body, and must not become a request of its
 * own.
 */
const requests: Record<string, (own: Own) => string> = {
  'nothing wrong': (own) => head(get, own),
  '`Content-Length` and `Transfer-Encoding`': (own) =>
    `${head(post, own, `Content-Length: ${5 + SECOND.length}`, 'Transfer-Encoding: chunked')}0\r\n\r\n${SECOND}`,
  'two `Content-Length` that differ': (own) =>
    `${head(post, own, 'Content-Length: 2', `Content-Length: ${2 + SECOND.length}`)}{}${SECOND}`,
  'the same `Content-Length` twice': (own) => `${head(post, own, 'Content-Length: 2', 'Content-Length: 2')}{}`,
  'a `Content-Length` with a sign': (own) => `${head(post, own, 'Content-Length: +2')}{}`,
  'a transfer coding after `chunked`': (own) =>
    `${head(post, own, 'Transfer-Encoding: chunked, identity')}0\r\n\r\n${SECOND}`,
  'a chunk whose size is no number': (own) => `${head(post, own, 'Transfer-Encoding: chunked')}zz\r\n{}\r\n0\r\n\r\n`,
  'a chunk that is longer than its size': (own) =>
    `${head(post, own, 'Transfer-Encoding: chunked')}2\r\n{}xx\r\n0\r\n\r\n`,
  'lines that end in LF alone': (own) => head(get, own).replaceAll('\r\n', '\n'),
  'CR alone in a value': (own) => head(get, own, 'X-Note: one\rtwo'),
  'NUL in a value': (own) => head(get, own, 'X-Note: one\0two'),
  'a header folded over two lines': (own) => head(get, own, 'X-Note: one', ' two'),
  'a space before the colon': (own) => `${head(post, own, `Content-Length : ${SECOND.length}`)}${SECOND}`,
  'no `Host`': (own) => head(get, own).replace(/Host: .*\r\n/, ''),
  'two `Host`': (own) => head(get, own, 'Host: elsewhere'),
  'the preface of HTTP/2': () => 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n',
  '3,000 headers': (own) => head(get, own, ...Array.from({ length: 3_000 }, (_, at) => `X-${at}: 1`)),
  'a header of 100 KB': (own) => head(get, own, `X-Long: ${'x'.repeat(100_000)}`),
  'a target with scheme and host': (own) => head(`GET http://127.0.0.1:${own.port}/products HTTP/1.1`, own),
  'a target with another host': (own) => head('GET http://elsewhere/products HTTP/1.1', own),
  'a path with dots (`/a/../products`)': (own) => head('GET /a/../products HTTP/1.1', own),
  'an encoded path (`/%70roducts`)': (own) => head('GET /%70roducts HTTP/1.1', own),
  '`OPTIONS *`': (own) => head('OPTIONS * HTTP/1.1', own),
  '`TRACE`': (own) => head('TRACE /products HTTP/1.1', own),
  '`CONNECT` to a replica': (own) => head(`CONNECT 127.0.0.1:${own.replica} HTTP/1.1`, own),
  'an upgrade to WebSocket': (own) => head(get, own, 'Connection: upgrade', 'Upgrade: websocket'),
  'an unknown `Expect`': (own) => head(get, own, 'Expect: more'),
  'a forged `X-Caller`': (own) => head(get, own, 'X-Caller: operator:mallory'),
  'a forged `X-Forwarded-For`': (own) => head(get, own, 'X-Forwarded-For: 192.0.2.7'),
};

/** Sends a raw request, and describes the status and what reached the replicas. */
async function describe({ proxy, replicas }: Standing, text: string): Promise<string> {
  for (const replica of replicas) await replica.seen();
  const answer = await exchange(Number(new URL(proxy.origin).port), text);
  const statuses = [...answer.matchAll(/^HTTP\/1\.[01] (\d{3})/gm)].map(([, status]) => status).join(', ');
  const seen = (await Promise.all(replicas.map((replica) => replica.seen()))).flat().length;
  const reached = seen === 0 ? 'not passed on' : seen === 1 ? 'passed on' : `**${seen} requests** passed on`;
  const forged = /^x-saw: (.*)$/im.exec(answer)?.[1];
  return `${statuses || (answer ? 'no HTTP/1.1' : 'no answer')}, ${reached}${forged === undefined ? '' : `; the replica is told ${forged}`}`;
}

/** Sends raw text, and returns all that comes back until the proxy closes the connection or is silent. */
function exchange(port: number, text: string): Promise<string> {
  return new Promise((resolve) => {
    let got = '';
    const socket = connect(port, '127.0.0.1', () => void socket.write(text));
    socket.setTimeout(SILENCE_MS, () => socket.destroy());
    socket.on('data', (chunk) => (got += chunk.toString()));
    socket.on('error', () => undefined); // A proxy may reset the connection.
    socket.on('close', () => resolve(got));
  });
}

const method =
  'Each request is written to a connection of its own, to proxies and replicas on this machine. Bodies hold a second request, which must not be taken for one. “Refused” never reached a replica.';

const limits =
  'Nothing is measured here. Node.js parses strictly, and its limit for all headers is 16 KB; the gateway passes on only the headers that services need.';
