import { createCipheriv, randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { link, mkdir, readdir, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { LINK_SECONDS, type Bucket, type StoredFile } from './link.ts';

const CORS = {
  'access-control-allow-origin': '*',
  'access-control-allow-methods': 'PUT',
  'access-control-allow-headers': '*',
};

/** Encrypts or decrypts. A fixed counter is safe, since each key has one file, whose links end when it is removed. */
const cipherOf = ({ key }: StoredFile) => createCipheriv('aes-256-ctr', Buffer.from(key, 'base64'), Buffer.alloc(16));

/** Keeps the files in a folder, and serves their links on this machine alone. */
export async function openFolder(root: string): Promise<Bucket> {
  const links = new Map<string, StoredFile>();
  const server = createServer((request, response) => {
    response.setHeaders(new Headers(CORS));
    const file = links.get(`${request.method} ${request.url}`);
    if (!file) return void response.writeHead(request.method === 'OPTIONS' ? 204 : 404).end();
    const serving = request.method === 'PUT' ? store(root, file, request, response) : send(root, file, response);
    serving.catch(() => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const linkTo = (method: string) => async (file: StoredFile) => {
    const path = `/${randomUUID()}`;
    links.set(`${method} ${path}`, file);
    setTimeout(() => links.delete(`${method} ${path}`), 1_000 * LINK_SECONDS).unref();
    return {
      url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`,
      headers: {},
      seconds: LINK_SECONDS,
    };
  };

  return {
    newKey: () => randomBytes(32).toString('base64'),
    linkToUpload: linkTo('PUT'),
    linkToDownload: linkTo('GET'),
    has: async (path) => existsSync(join(root, path)),
    list: async (folder) =>
      (existsSync(join(root, folder)) ? await readdir(join(root, folder)) : []).map((name) => folder + name),
    async remove(path) {
      for (const [name, file] of links) if (file.path === path) links.delete(name);
      await rm(join(root, path), { force: true });
    },
    close: () => server.close().closeAllConnections(),
  };
}

/** A file gets its name only when all of it is there. */
async function store(
  root: string,
  file: StoredFile,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const path = join(root, file.path);
  if (request.headers['content-length'] !== String(file.bytes)) return void response.writeHead(403).end();
  if (existsSync(path)) return void response.writeHead(412).end();
  const partial = `${path}.${randomUUID()}`;
  await mkdir(dirname(path), { recursive: true });
  try {
    await pipeline(request, cipherOf(file), createWriteStream(partial, { flush: true }));
    await link(partial, path);
  } finally {
    await rm(partial, { force: true });
  }
  response.end();
}

async function send(root: string, file: StoredFile, response: ServerResponse): Promise<void> {
  const path = join(root, file.path);
  if (!existsSync(path)) return void response.writeHead(404).end();
  response.writeHead(200, { 'content-type': file.type, 'content-length': file.bytes });
  await pipeline(createReadStream(path), cipherOf(file), response);
}
