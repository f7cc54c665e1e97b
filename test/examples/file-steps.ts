import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { request } from 'undici';
import type { Project } from '../bed/project.ts';

/** Each block of a test file has this text, so a search of the stored bytes finds any copy in clear. */
export const MARK = 'a broken lamp, ';
const BLOCK = Buffer.alloc(10_000, MARK);

interface Link {
  url: string;
  headers: Record<string, string>;
}

/** What each step of `playFiles` must come to. */
export const RIGHT = {
  downloadBeforeUpload: 404,
  longerUpload: 403,
  upload: 200,
  secondUpload: 412,
  isSame: true,
  stranger: 404,
  afterRemoval: 404,
  removedBytes: 404,
  afterErasure: 404,
  erasedBytes: 404,
};

/**
 * Uses examples/files as a customer would: uploads, downloads, removes, and is erased.
 * @param whileStored is called while the bucket has a file of `blocks` times 10 KB
 */
export async function playFiles(
  project: Project,
  origin: () => string,
  { blocks, whileStored }: { blocks: number; whileStored(): Promise<void> | void },
): Promise<typeof RIGHT> {
  const tokens = {
    ada: await project.tradewind('token', '--customer', 'ada'),
    eve: await project.tradewind('token', '--customer', 'eve'),
  };
  const call = (method: string, path: string, body?: object, customer: keyof typeof tokens = 'ada') =>
    fetch(origin() + path, {
      method,
      headers: { authorization: `Bearer ${tokens[customer]}`, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
  const linkTo = async (path: string) => (await (await call('GET', path)).json()) as Link;
  const announce = async (count: number) => {
    const answer = await call('POST', '/files', { type: 'image/png', bytes: count * BLOCK.length });
    return `/files/${((await answer.json()) as { fileId: string }).fileId}`;
  };

  const small = await announce(1);
  const downloadBeforeUpload = (await call('GET', `${small}/download`)).status;
  const toSmall = await linkTo(`${small}/upload`);
  const longerUpload = await put(toSmall, 2);
  await put(toSmall, 1);
  const secondUpload = await put(toSmall, 1);
  const large = await announce(blocks);
  const upload = await put(await linkTo(`${large}/upload`), blocks);
  const ofLarge = await linkTo(`${large}/download`);
  const isSame = (await digestOf((await request(ofLarge.url, ofLarge)).body)) === (await digestOf(repeat(blocks)));
  const stranger = (await call('GET', `${large}/download`, undefined, 'eve')).status;
  await whileStored();

  const ofSmall = await linkTo(`${small}/download`);
  await call('DELETE', small);
  const afterRemoval = (await call('GET', `${small}/download`)).status;
  for (let tries = 0; tries < 100 && (await statusOf(ofSmall)) === 200; tries += 1) await sleep(200);
  const removedBytes = await statusOf(ofSmall);
  await project.tradewind('personal-data', 'erase', 'ada', '--confirm', 'ada');
  const afterErasure = (await call('GET', `${large}/download`)).status;
  const erasedBytes = await statusOf(ofLarge);
  return {
    downloadBeforeUpload,
    longerUpload,
    upload,
    secondUpload,
    isSame,
    stranger,
    afterRemoval,
    removedBytes,
    afterErasure,
    erasedBytes,
  };
}

function repeat(blocks: number): Readable {
  return Readable.from(Array.from({ length: blocks }, () => BLOCK));
}

async function put({ url, headers }: Link, blocks: number): Promise<number> {
  const length = { 'content-length': String(blocks * BLOCK.length) };
  const answer = await request(url, {
    method: 'PUT',
    headers: { ...headers, ...length },
    // A server may refuse a request before it has read the body, so one that is to be refused must fit the socket's buffer.
    body: blocks > 2 ? repeat(blocks) : Buffer.alloc(blocks * BLOCK.length, MARK),
    reset: true,
  });
  await answer.body.dump();
  return answer.statusCode;
}

async function statusOf({ url, headers }: Link): Promise<number> {
  const answer = await request(url, { headers });
  await answer.body.dump();
  return answer.statusCode;
}

async function digestOf(bytes: AsyncIterable<Buffer>): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of bytes) hash.update(chunk);
  return hash.digest('hex');
}
