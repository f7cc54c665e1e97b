import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { kubectlProcess, type Cluster } from '@tradewind/kubernetes/kubectl.ts';

/** The faults that the API server can be made to show. */
export const apiFaults = ['busy', 'broken', 'forgetful', 'garbled', 'silent'] as const;
export type ApiFault = (typeof apiFaults)[number];

const STATUS: Partial<Record<ApiFault, number>> = { busy: 429, broken: 500, forgetful: 410 };

/** The real API server, with faults on demand. */
export class FaultyApiServer {
  /** The number of requests that a fault has refused. */
  refused = 0;
  fault: ApiFault | undefined;
  readonly url: string;
  readonly #stop: () => void;

  private constructor(url: string, stop: () => void) {
    this.url = url;
    this.#stop = stop;
  }

  static async start(cluster: Cluster): Promise<FaultyApiServer> {
    const proxy = kubectlProcess(cluster, ['proxy', '--port', '0']);
    const [line] = (await once(proxy.stdout ?? proxy, 'data')) as [Buffer];
    const port = Number(/:(\d+)/.exec(line.toString())?.[1]);
    const server = createServer((asked, answer) => opened.#answer(asked, answer, port));
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const opened = new FaultyApiServer(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, () => {
      server.closeAllConnections();
      server.close();
      proxy.kill();
    });
    opened.cut = () => server.closeAllConnections();
    return opened;
  }

  /** Ends all connections, and with them all watches. */
  cut: () => void = () => undefined;

  stop(): void {
    this.#stop();
  }

  #answer(asked: IncomingMessage, answer: ServerResponse, port: number): void {
    if (!this.fault) return pass(asked, answer, port);
    this.refused += 1;
    const status = STATUS[this.fault];
    if (status !== undefined)
      answer
        .writeHead(status, { 'content-type': 'application/json' })
        .end(JSON.stringify({ kind: 'Status', message: this.fault }));
    else if (this.fault === 'garbled') answer.writeHead(200, { 'content-type': 'text/html' }).end('<html>{"items": [');
    // With any other fault, the server never answers.
  }
}

function pass(asked: IncomingMessage, answer: ServerResponse, port: number): void {
  const { method, url: path, headers } = asked;
  const passed = request({ host: '127.0.0.1', port, method, path, headers }, (found) => {
    answer.writeHead(found.statusCode ?? 502, found.headers).flushHeaders();
    found.pipe(answer);
  });
  passed.on('error', () => answer.destroy());
  answer.on('close', () => passed.destroy());
  asked.pipe(passed);
}
