import type { Readable } from 'node:stream';
import type { ProblemKinds } from './problem.ts';
import type { TraceContext } from './trace-context.ts';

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
  /** Set for the handshake of a WebSocket that the server can hand over. The answer may then be 101, with a Duplex as `rest`. */
  opensWebSocket?: true;
  /** Set if the request repeats one of this process: the `again` of its response. */
  again?: RoutedRequest | undefined;
}

export interface RawResponse {
  status: number;
  headers: Record<string, string>;
  /** The values of `Set-Cookie`, which cannot be joined as those of other headers are (RFC 9110, 5.3). */
  cookies?: string[];
  /** The lines of each other header that came more than once. `headers` has them joined. */
  repeated?: Record<string, string[]>;
  /** Set if the response gets no default headers, and none of its own is replaced. */
  isVerbatim?: true;
  body: Buffer | string;
  /** The streamed remainder, after `body`, of a large or endless response. The receiver must read or destroy it. */
  rest?: Readable;
  /** Lets a caller in this process repeat the request, which is then not routed, parsed and checked a second time. */
  again?: RoutedRequest;
}

/** The result of routing a request: the function that answers it, and the matched operation, if any. */
export interface RoutedRequest {
  operation?: { method: string; path: string; ownProblems?: ProblemKinds };
  /** The correlation id from the request's path, if it has one. */
  correlationId?: string | undefined;
  /** Names the request's caller, for the trace of a failure. */
  caller?(): string | undefined;
  /**
   * Produces the response.
   * @param now epoch milliseconds at which the request came.
   */
  respond(trace: TraceContext, now: number): Promise<RawResponse>;
  /** Headers to add to the response, even if that is a problem. They may be filled in until it is sent. */
  headers?: Record<string, string>;
}

export type Handler = (request: RawRequest) => Promise<RawResponse>;
