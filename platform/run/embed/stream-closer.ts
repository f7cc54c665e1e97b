import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:net';
import type { Readable } from 'node:stream';
import type { Clock } from '@tradewind/chassis/clock.ts';

const POLL_EVERY_MS = 500;

/**
 * Cuts event streams off once their server is closing. An application's `server.close()` waits for every response, and
 * emits no event when it begins.
 */
export class StreamCloser {
  readonly #clock: Clock;
  readonly #servers = new Map<Readable, Server>();
  #cancelPoll: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(stream: Readable, { socket }: IncomingMessage): void {
    const { server } = socket as { server?: Server };
    // An adapter for a serverless platform makes up its requests, and has no server.
    if (!server) return;
    this.#servers.set(stream, server);
    this.#cancelPoll ??= this.#clock.after(POLL_EVERY_MS, () => this.#poll());
    stream.once('close', () => {
      this.#servers.delete(stream);
      if (this.#servers.size > 0) return;
      this.#cancelPoll?.();
      this.#cancelPoll = undefined;
    });
  }

  #poll(): void {
    this.#cancelPoll = this.#clock.after(POLL_EVERY_MS, () => this.#poll());
    for (const [stream, server] of this.#servers) if (!server.listening) stream.destroy();
  }
}
