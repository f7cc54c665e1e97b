import { hash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Exchange } from './draw.ts';

/** The headers of one hop, and those that name a request's way or its caller's limits. */
const OF_THE_WAY =
  /^(connection|keep-alive|transfer-encoding|via|traceparent|ratelimit.*|x-(forwarded-.*|request-id|deadline|upstream))$/;

type Message = Pick<Exchange['answer'], 'headers' | 'framing' | 'bytes' | 'isSlow'> & { isLengthFirst?: boolean };

/** Writes a message byte by byte as it was drawn, which Node's own client and server would not. */
async function write(socket: Socket, line: string, message: Message, hasBody = true): Promise<void> {
  const { headers, framing, bytes, isSlow, isLengthFirst } = message;
  const framed = {
    length: `Content-Length: ${bytes}`,
    chunks: 'Transfer-Encoding: chunked',
    close: 'Connection: close',
  }[framing];
  socket.write([line, ...(isLengthFirst ? [framed, ...headers] : [...headers, framed]), '', ''].join('\r\n'), 'latin1');
  const body = Buffer.alloc(hasBody ? bytes : 0, '00ff0d0a80c3bc', 'hex').toString('latin1');
  for (const half of [body.slice(0, bytes >> 1), body.slice(bytes >> 1)].filter(Boolean)) {
    if (isSlow) await sleep(70);
    socket.write(framing === 'chunks' ? `${half.length.toString(16)}\r\n${half}\r\n` : half, 'latin1');
  }
  if (framing === 'chunks' && hasBody) socket.write('0\r\n\r\n');
}

/** A client and a program, with a proxy to be put between them. */
export async function openEnds() {
  let [drawn, received]: [Exchange['answer']?, object[]?] = [];
  const program = createServer({ joinDuplicateHeaders: true }, async (request, response) => {
    const { method, url, socket } = request;
    if (url === '/health/ready') return void response.end();
    // A proxy gives a body its length, and may leave out one of zero.
    const headers = Object.entries(request.headers).filter(
      ([name]) => !OF_THE_WAY.test(name) && name !== 'content-length',
    );
    received!.push({
      method,
      url,
      headers: headers.map((each) => each.join(': ').replace(/ $/, '')).sort(),
      body: hash('md5', await buffer(request)),
    });
    const { status, interim, bytes } = drawn!;
    if (interim) socket.write(`HTTP/1.1 ${interim}\r\n\r\n`);
    const answer = { ...drawn!, bytes: status === 204 ? 0 : bytes };
    await write(
      socket,
      `HTTP/1.1 ${status} Drawn\r\nConnection: close`,
      answer,
      method !== 'HEAD' && status !== 204 && status !== 304,
    );
    socket.end();
  });
  await once(program.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (program.address() as AddressInfo).port,
    close: () => program.close().closeAllConnections(),
    /** Returns what the program and the client have got through the proxy on this port. */
    async through(port: number, { request, answer }: Exchange) {
      [drawn, received] = [answer, []];
      const socket = connect(port, '127.0.0.1');
      const target = ['/claims', ...request.path].join('/') + request.query;
      const [got] = await Promise.all([
        buffer(socket),
        write(socket, `${request.method} ${target} HTTP/1.1\r\nHost: shop.example\r\nConnection: close`, request),
      ]);
      return { received, answered: readAnswer(got.toString('latin1'), answer) };
    },
  };
}

function readAnswer(text: string, { framing }: Message) {
  const [, status, head = '', body = ''] =
    /^(?:HTTP\/1.1 100 .*\r\n\r\n)?HTTP\/1.1 (\d+).*([^]*?)\r\n\r\n([^]*)$/.exec(text) ?? [];
  // A 204 must have no length, which NGINX passes on all the same.
  const own = ['date', 'server', ...(framing === 'length' && status !== '204' ? [] : ['content-length'])];
  const headers = [...head.matchAll(/\r\n([^:]+): ?(.*)/g)]
    .map(([, name = '', value]) => [name.toLowerCase(), value] as const)
    .filter(([name]) => !OF_THE_WAY.test(name) && !own.includes(name))
    .sort(([a], [b]) => a.localeCompare(b));
  return {
    status,
    headers,
    body: hash('md5', body && /transfer-encoding: chunked/i.test(head) ? joinChunks(body) : body),
  };
}

function joinChunks(text: string): string {
  const [start, length] = [text.indexOf('\r\n') + 2, Number.parseInt(text, 16)];
  if (Number.isNaN(length)) return 'cut off';
  return length === 0 ? '' : text.slice(start, start + length) + joinChunks(text.slice(start + length + 2));
}
