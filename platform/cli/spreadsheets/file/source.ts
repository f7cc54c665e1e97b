import { createWriteStream } from 'node:fs';
import { mkdtemp, open, rm, type FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { UserError } from '../../terminal.ts';
import { describeBinary, detectEncoding, isArchive, type Encoding } from './encoding.ts';

/** A text in UTF-8 that can be read from its beginning as often as needed. */
export interface Source {
  handle: FileHandle;
  bytes: number;
}

/** The user's options for the format of a file. */
export interface FileForm {
  encoding: Encoding | undefined;
  /** The name of the sheet to read from a workbook. */
  sheet: string | undefined;
  /** The flag that names the sheet. */
  sheetFlag: string;
  /** Whether to read a copy, so that saving the file meanwhile changes nothing. */
  snapshot?: true;
  /** Whether a workbook's numbers keep the zeros that their format shows, and a formula needs a stored result. */
  asShown?: true;
  /** Gets a line for the user if the encoding is only assumed. */
  warn?: ((line: string) => void) | undefined;
}

const HEAD_BYTES = 65_536;

/**
 * Opens a file as UTF-8 text. A pipe, a workbook or a text in another encoding is first copied to a private temporary
 * file, which is gone when it is closed.
 * @throws UserError
 */
export async function openSource(file: string, form: FileForm): Promise<Source> {
  const handle = await open(file).catch((error: NodeJS.ErrnoException) => {
    throw new UserError(error.code === 'ENOENT' ? `no such file: ${file}` : error.message);
  });
  try {
    const stats = await handle.stat();
    if (stats.isDirectory()) throw new UserError(`${file} is a directory`);
    const source =
      stats.isFile() && !form.snapshot ? { handle, bytes: stats.size } : await copy(handle.createReadStream());
    return await (isArchive(await readHead(source)) ? fromWorkbook(source, form) : asUtf8(file, source, form));
  } catch (error) {
    await handle.close().catch(() => undefined);
    throw error instanceof UserError ? error : new UserError(`${file}: ${(error as Error).message}`);
  }
}

/** Reads a file in chunks, from its beginning. */
export async function* readChunks({ handle }: Source): AsyncGenerator<Buffer> {
  for (let at = 0; ;) {
    const { bytesRead, buffer } = await handle.read(Buffer.allocUnsafe(HEAD_BYTES), 0, HEAD_BYTES, at);
    if (bytesRead === 0) return;
    at += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

/** Reads the first bytes of a text. */
export async function readHead(source: Source): Promise<Buffer> {
  for await (const chunk of readChunks(source)) return chunk;
  return Buffer.alloc(0);
}

async function fromWorkbook(source: Source, form: FileForm): Promise<Source> {
  try {
    // The module is imported lazily, so that other commands do not load its libraries.
    const { readWorkbook } = await import('./workbook.ts');
    return await copy(readWorkbook(readChunks(source), form));
  } finally {
    await source.handle.close();
  }
}

async function asUtf8(file: string, source: Source, form: FileForm): Promise<Source> {
  const binary = describeBinary(await readHead(source));
  if (binary !== undefined) throw new Error(`this is ${binary}; save it as CSV`);
  const encoding = form.encoding ?? (await detectEncoding(readChunks(source)));
  if (encoding === 'utf-8') return source;
  if (encoding === undefined)
    form.warn?.(
      `${file} is read as Windows-1252. If its letters are not those of Western Europe, say --encoding NAME, such as ` +
        'windows-1250 (Polish, Czech), windows-1251 (Russian), shift_jis (Japanese) or gbk (Chinese).',
    );
  const decoded = await copy(decode(readChunks(source), encoding ?? 'windows-1252'));
  await source.handle.close();
  return decoded;
}

async function* decode(bytes: AsyncIterable<Buffer>, encoding: Encoding): AsyncGenerator<string> {
  const decoder = new TextDecoder(encoding);
  for await (const chunk of bytes) yield decoder.decode(chunk, { stream: true });
  yield decoder.decode();
}

async function copy(content: AsyncIterable<Buffer | string>): Promise<Source> {
  const folder = await mkdtemp(path.join(tmpdir(), 'tradewind-import-'));
  try {
    const copied = path.join(folder, 'copy');
    await pipeline(content, createWriteStream(copied, { mode: 0o600 }));
    const handle = await open(copied);
    return { handle, bytes: (await handle.stat()).size };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
