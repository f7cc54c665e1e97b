import type { Readable } from 'node:stream';

/** A request and its response as bytes and headers: the interface between handlers and sockets or the simulation. */
export interface RawRequest {
  method: string;
  /** The request path with its query string, not decoded. */
  path: string;
  /** The request headers, with lower-case names. */
  headers: Record<string, string>;
  body: Buffer;
  /** IP address of the client, if the request came over a socket. */
  remote?: string;
  /** Aborts when the client leaves before it has the whole answer. */
  signal?: AbortSignal;
}

export interface RawResponse {
  status: number;
  headers: Record<string, string>;
  /** The values of `Set-Cookie`, which cannot be joined as those of other headers are (RFC 9110, 5.3). */
  cookies?: string[];
  body: Buffer | string;
  /** The streamed remainder, after `body`, of a large or endless response. The receiver must read or destroy it. */
  rest?: Readable;
}

export type Handler = (request: RawRequest) => Promise<RawResponse>;
