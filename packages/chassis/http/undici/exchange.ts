import { Readable, type Duplex } from 'node:stream';
import type { Dispatcher } from 'undici';
import { httpErrors, type HttpRequest, type HttpResponse } from '../client.ts';

/** Responses up to this size are buffered whole, so that a request whose response breaks off can be retried. */
const MAX_WHOLE_BYTES = 256 * 1024;
/** With `streamsAtOnce`, a response is streamed if its body takes longer than this. */
const WHOLE_WITHIN_MS = 100;

type Headers = Record<string, string | string[] | undefined>;
type Controller = Dispatcher.DispatchController;

/** Collects the response to one request. */
export class HttpExchange implements Dispatcher.DispatchHandler {
  readonly answer: Promise<HttpResponse>;
  readonly #request: HttpRequest;
  /** Called once, when the response has arrived or has failed. */
  readonly #onSettled: () => void;
  readonly #endOfTurn: () => Promise<void>;
  #chunks: Buffer[] = [];
  #size = 0;
  #status = 0;
  #headers: Record<string, string> = {};
  #cookies: string[] | undefined;
  #repeated: Record<string, string[]> | undefined;
  #timeout: NodeJS.Timeout | undefined;
  #controller: Controller | undefined;
  #rest: Readable | undefined;
  #failure: Error | undefined;
  #resolve!: (response: HttpResponse) => void;
  #reject!: (error: Error) => void;

  /**
   * @param endOfTurn awaited before a complete response is delivered, to batch the work. Failures do not wait for it.
   */
  constructor(request: HttpRequest, onSettled: () => void, endOfTurn = () => Promise.resolve()) {
    this.#endOfTurn = endOfTurn;
    this.#request = request;
    this.#onSettled = onSettled;
    this.answer = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    request.signal?.addEventListener('abort', this);
  }

  expire(): void {
    if (this.#timeout) this.#continueInPieces();
    if (this.#rest) return;
    this.#abandon(httpErrors.error('http-timeout', `${this.#request.service} did not answer in time`));
  }

  /** Handles the abort of the request's signal. */
  handleEvent(): void {
    this.#abandon(httpErrors.error('http-aborted', `the caller has stopped waiting for ${this.#request.service}`));
  }

  /** Marks the request as sent: from here on, the server may have received something. */
  onRequestStart(controller: Controller): void {
    this.#controller = controller;
    if (this.#failure) controller.abort(this.#failure);
  }

  onResponseStart(_: Controller, status: number, headers: Headers): void {
    if (status < 200) return; // The headers of an interim response are not those of the final one (RFC 9110, 15.2).
    this.#noteHead(status, headers);
    if (this.#isStream) this.#continueInPieces();
    else if (this.#request.streamsAtOnce) this.#timeout = setTimeout(() => this.#continueInPieces(), WHOLE_WITHIN_MS);
  }

  onRequestUpgrade(_: Controller, status: number, headers: Headers, socket: Duplex): void {
    this.#noteHead(status, headers);
    socket.on('error', () => undefined); // The socket may fail before it has a reader.
    this.#settle(() => this.#resolve({ ...this.#response(), rest: socket }));
  }

  #noteHead(status: number, headers: Headers): void {
    this.#status = status;
    for (const name in headers) {
      const value = headers[name];
      if (value === undefined) continue;
      if (name === 'set-cookie') this.#cookies = [value].flat();
      else this.#headers[name] = typeof value === 'string' ? value : ((this.#repeated ??= {})[name] = value).join(', ');
    }
  }

  get #isStream(): boolean {
    if (/^text\/event-stream/i.test(this.#headers['content-type'] ?? '')) return true;
    return this.#request.streamsAtOnce === true && this.#status < 204 && this.#headers['content-length'] === undefined;
  }

  onResponseData(controller: Controller, chunk: Buffer): void {
    if (this.#rest) {
      if (!this.#rest.push(chunk)) controller.pause();
      return;
    }
    this.#chunks.push(chunk);
    this.#size += chunk.length;
    if (this.#size > MAX_WHOLE_BYTES) this.#continueInPieces();
  }

  onResponseEnd(): void {
    if (this.#rest) this.#rest.push(null);
    else this.#settle(() => void this.#endOfTurn().then(() => this.#resolve(this.#response())));
  }

  onResponseError(_: Controller, cause: Error): void {
    if (this.#rest) return void this.#rest.destroy(cause);
    const { service } = this.#request;
    const { code = cause.message } = cause as NodeJS.ErrnoException;
    const error =
      code === 'UND_ERR_INVALID_ARG'
        ? cause
        : this.#controller
          ? httpErrors.error('http-interrupted', `the connection to ${service} broke (${code})`, { cause })
          : httpErrors.error('http-unreachable', `${service} cannot be reached (${code})`, { cause });
    this.#settle(() => this.#reject(error));
  }

  /** Returns the response so far, and streams the rest. The connection is read only as fast as that stream is. */
  #continueInPieces(): void {
    if (!this.#request.acceptsRest || this.#request.method === 'HEAD') return;
    const controller = this.#controller;
    const rest = new Readable({
      read: () => controller?.resume(),
      destroy: (error, done) => {
        if (!rest.readableEnded) controller?.abort(error ?? httpErrors.error('http-aborted'));
        done(error);
      },
    });
    rest.on('error', () => undefined); // The stream may fail before it has a reader.
    this.#rest = rest;
    this.#settle(() => this.#resolve({ ...this.#response(), rest }));
  }

  #response(): HttpResponse {
    const chunks = this.#chunks;
    this.#chunks = [];
    const body = (chunks.length === 1 ? chunks[0] : undefined) ?? Buffer.concat(chunks);
    const response: HttpResponse = { status: this.#status, headers: this.#headers, body };
    if (this.#repeated) response.repeated = this.#repeated;
    if (this.#cookies) response.cookies = this.#cookies;
    return response;
  }

  #abandon(error: Error): void {
    this.#failure = error;
    // The request is rejected first, since undici reports an abort as a broken connection.
    this.#settle(() => this.#reject(error));
    this.#controller?.abort(error);
  }

  #settle(how: () => void): void {
    this.#request.signal?.removeEventListener('abort', this);
    clearTimeout(this.#timeout);
    this.#onSettled();
    how();
  }
}
