import { connect, createServer, type AddressInfo, type NetConnectOpts, type Socket } from 'node:net';

/** A TCP proxy between clients and a server, which can simulate network faults. */
export interface TcpProxy {
  port: number;
  /** Ends all connections. */
  disconnect(): void;
  /** Simulates a partition: connections stay and new ones open, but nothing passes in either direction. */
  partition(): void;
  /** Does what a NAT may do: the open connections pass nothing any more, and new ones work. */
  forget(): void;
  /** Ends the partition, and delivers what was sent meanwhile. */
  heal(): void;
  close(): Promise<void>;
}

/**
 * Starts a proxy.
 * @param target returns where a connection leads; it is called for each new one.
 */
export async function startTcpProxy(target: () => NetConnectOpts, port = 0): Promise<TcpProxy> {
  const sockets = new Set<Socket>();
  let partitioned = false;
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect(target()).setNoDelay();
    const pair = [client, upstream];
    client.pipe(upstream);
    upstream.pipe(client);
    const end = (): void => {
      for (const socket of pair) {
        sockets.delete(socket);
        socket.destroy();
      }
    };
    for (const socket of pair) {
      sockets.add(socket);
      socket.on('error', end).on('close', end);
      if (partitioned) socket.pause();
    }
  });
  await new Promise<void>((resolve) => {
    server.listen(port, '127.0.0.1', resolve);
  });
  const disconnect = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    port: (server.address() as AddressInfo).port,
    disconnect,
    partition() {
      partitioned = true;
      for (const socket of sockets) socket.pause();
    },
    forget() {
      for (const socket of sockets) socket.unpipe().pause();
    },
    heal() {
      partitioned = false;
      for (const socket of sockets) socket.resume();
    },
    close: () => {
      disconnect();
      return new Promise((resolve) => {
        server.close(() => resolve());
      });
    },
  };
}

/** Starts a proxy for the server of a URL, and the URL that leads through it. */
export async function startUrlProxy(url: string): Promise<TcpProxy & { url: string }> {
  const { hostname, port } = new URL(url);
  const proxy = await startTcpProxy(() => ({ host: hostname, port: Number(port) }));
  const through = new URL(url);
  through.host = `127.0.0.1:${proxy.port}`;
  return { ...proxy, url: through.href };
}
