import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface Sink {
  /** The sink's URL, for `OTEL_EXPORTER_OTLP_ENDPOINT`. */
  readonly url: string;
  /** The number of bytes received so far. */
  readonly bytes: number;
  stop(): void;
}

/** Starts a collector that accepts everything and keeps nothing. */
export async function startSink(): Promise<Sink> {
  let bytes = 0;
  const server = createServer((request, response) => {
    request.on('data', (chunk: Buffer) => (bytes += chunk.length));
    request.on('end', () => response.setHeader('content-type', 'application/x-protobuf').end());
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    get bytes() {
      return bytes;
    },
    stop() {
      server.close();
      server.closeAllConnections();
    },
  };
}
