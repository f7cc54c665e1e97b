import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';

/**
 * Opens a TCP proxy in front of the servers. Like a Kubernetes Service, it sends only new connections to a new target.
 */
export async function openAddress(target: () => number): Promise<number> {
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: '127.0.0.1', port: target(), noDelay: true });
    client.pipe(upstream).pipe(client);
    for (const socket of [client, upstream])
      socket.on('error', () => undefined).on('close', () => [client, upstream].forEach((each) => each.destroy()));
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return (server.address() as AddressInfo).port;
}
