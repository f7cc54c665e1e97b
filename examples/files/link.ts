import { z } from 'tradewind';

export const LINK_SECONDS = 300;

/** A request that a client may send to the bucket for some seconds, without further credentials. */
export const link = z.object({ url: z.url(), headers: z.record(z.string(), z.string()), seconds: z.int() });

export interface StoredFile {
  path: string;
  /** The file's own AES key, in base64. */
  key: string;
  type: string;
  bytes: number;
}

export interface Bucket {
  newKey(): string;
  /** The link takes a `PUT` of exactly the file's size, once. */
  linkToUpload(file: StoredFile): Promise<z.output<typeof link>>;
  linkToDownload(file: StoredFile): Promise<z.output<typeof link>>;
  has(path: string): Promise<boolean>;
  /** Lists the paths in a folder, whose name ends with a slash. */
  list(folder: string): Promise<string[]>;
  remove(path: string): Promise<void>;
  close?(): unknown;
}
