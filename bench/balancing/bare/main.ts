import { createServer } from 'node:http';
import { Pool } from 'undici';

/** A minimal proxy on node:http and undici: it checks nothing, never retries, and buffers small responses whole. */
const [, , port = '0', , ...targets] = process.argv;
const pools = targets.map((target) => new Pool(target, { pipelining: 1, headersTimeout: 0, bodyTimeout: 0 }));
let turn = 0;

// The replicas' `Keep-Alive` header is passed on to clients, so this server must keep idle connections as long.
createServer({ keepAliveTimeout: 65_000 }, ({ method = 'GET', url: path = '/', headers }, response) => {
  const chunks: Buffer[] = [];
  pools[turn++ % pools.length]?.dispatch(
    { method, path, headers },
    {
      onRequestStart: () => undefined, // undici requires this handler.
      onResponseStart: (_, status, given) => void response.writeHead(status, given),
      onResponseData: (_, chunk) => void chunks.push(chunk),
      onResponseEnd: () => void response.end(Buffer.concat(chunks).toString('latin1'), 'latin1'),
      onResponseError: () => void response.destroy(),
    },
  );
}).listen(Number(port), '127.0.0.1');
