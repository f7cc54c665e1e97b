import type { Readable } from 'node:stream';
import { errorCatalogue } from '@tradewind/messages/errors.ts';
import type { RawResponse } from './raw.ts';

/** Port for requests to other services: undici in real topologies, calls within the process in the simulation. */
export interface HttpClient {
  /**
   * Sends a request to a service.
   * @throws CodedError `http-unreachable` (canRetry; nothing was sent) · `http-timeout`, `http-interrupted` (canRetry;
   * the deadline passed, or the connection broke: the outcome is unknown) · `http-aborted`
   */
  send(request: HttpRequest): Promise<HttpResponse>;
}

export interface HttpRequest {
  /** Name of the service; the adapter knows its address. */
  service: string;
  method: string;
  /** The request path, including the query string. */
  path: string;
  /** The request headers, with lower-case names. */
  headers: Record<string, string>;
  body?: Buffer | string;
  /** The request's deadline in epoch milliseconds. It is passed on as `x-deadline`. */
  deadline: number;
  /** Whether the request is idempotent, and so may be sent again. By default only reads are. */
  repeatable?: boolean;
  /** The IP address of the end client for whom the request is sent, so that a balancer can keep it at one replica. */
  client?: string;
  /** The origin of the replica that gets the first attempt, if it takes requests. */
  replica?: string | undefined;
  /** Aborts as soon as nobody waits for the answer: the adapter then closes the connection, and rejects. It may be a LightSignal. */
  signal?: AbortSignal;
  /** Requests of a lower priority are refused first when there are too many. Default 0. */
  priority?: number;
  /** Set if the request's caller has less in flight than others. It may then exceed a fixed limit by a reserve. */
  isWithinShare?: boolean;
  /** Whether a large response may be streamed as `rest`. The caller must then read or cancel that stream. */
  acceptsRest?: boolean;
  /** With `acceptsRest`: a successful response of unknown length is streamed from its first byte, and any other if it is slow. */
  streamsAtOnce?: boolean;
  /** Asks for a WebSocket. The `rest` of a response with the status 101 is the socket. */
  opensWebSocket?: true;
  /** The `again` of the response that this same request got before. An adapter that uses sockets ignores it. */
  again?: RawResponse['again'] | undefined;
}

export interface HttpResponse {
  status: number;
  headers: Record<string, string>;
  /** The values of `Set-Cookie`, which cannot be joined as those of other headers are (RFC 9110, 5.3). */
  cookies?: string[];
  /** The lines of each other header that came more than once. `headers` has them joined. */
  repeated?: Record<string, string[]>;
  body: Buffer;
  /** The streamed remainder, after `body`, of a large or endless response. */
  rest?: Readable;
  /** Set only by a service in this process: see `RawResponse`. */
  again?: RawResponse['again'];
}

export const httpErrors = errorCatalogue('http', {
  'http-unreachable': { title: 'The service cannot be reached; nothing was sent', canRetry: true },
  'http-interrupted': { title: 'The connection broke before the answer; the outcome is unknown', canRetry: true },
  'http-aborted': { title: 'The caller has stopped waiting for the answer; the outcome is unknown', canRetry: false },
  'http-timeout': { title: 'No answer in time; the outcome is unknown', canRetry: true },
});
