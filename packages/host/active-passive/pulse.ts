import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { once } from 'node:events';

/** Starts an echo server on a free loopback port, by which other processes see that this one does not hang. */
export async function servePulse(): Promise<{ port: number; close(): void }> {
  const sockets = new Set<Socket>();
  const server: Server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => socket.destroy()).on('close', () => sockets.delete(socket));
    socket.pipe(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** A connection to another process's echo port. It breaks within a millisecond when that process dies. */
export class Pulse {
  readonly #socket: Socket;
  readonly #lost = new AbortController();
  #asked = false;
  #answered = false;
  #heard = false;
  /** Aborts when the connection is gone. */
  readonly lost = this.#lost.signal;

  constructor(port: number) {
    this.#socket = connect({ port, host: '127.0.0.1', noDelay: true });
    this.#socket.on('error', () => undefined).on('data', () => this.#hear());
    this.#socket.once('close', () => this.#lost.abort());
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** Whether the other process has ever answered on this connection. Only then does `lost` mean that it died. */
  get isFelt(): boolean {
    return this.#heard && this.isOpen;
  }

  /**
   * Sends a ping, unless one is outstanding.
   * @returns whether an answer came since the last call.
   */
  feel(): boolean {
    const answered = this.#answered;
    this.#answered = false;
    if (!this.#asked) this.#socket.write('.');
    this.#asked = true;
    return answered;
  }

  close(): void {
    this.#socket.destroy();
  }

  #hear(): void {
    this.#asked = false;
    this.#answered = true;
    this.#heard = true;
  }
}
