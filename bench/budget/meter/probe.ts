import { syncBuiltinESMExports } from 'node:module';
import { createServer, type Socket } from 'node:net';
import path from 'node:path';
import tls from 'node:tls';
import v8 from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import { countAllocations } from '../../allocations.ts';

// This module is preloaded into the system's processes. Each reports its work on a socket, in the folder that the query
// of this module's URL names.

/** The bytes that one connection to a broker has carried. */
export interface Traffic {
  connection: number;
  broker: 'kafka' | 'rabbitmq';
  sent: Uint8Array[];
  received: Uint8Array[];
}

/** The work of a process since its previous report. */
export interface Report {
  bytes: number;
  promises: number;
  traffic: Traffic[];
}

/** V8's compilers allocate, and optimised code allocates less. Both would make the bytes depend on the process's age. */
const ONLY_INTERPRET = '--no-sparkplug --no-maglev --no-turbofan --no-flush-bytecode --no-lazy-feedback-allocation';

/** Keeps what a connection carries. The budget's own process decodes it, so that the decoding is not counted. */
function tap(socket: tls.TLSSocket, { sent, received }: Traffic): void {
  const keepIn = (chunks: Uint8Array[]): ProxyHandler<(...args: never[]) => boolean> => ({
    apply(method, self, args: [Uint8Array | string | null]) {
      const [chunk] = args;
      if (chunk) chunks.push(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
      return Reflect.apply(method, self, args) as boolean;
    },
  });
  Reflect.set(socket, 'write', new Proxy(Reflect.get(socket, 'write'), keepIn(sent)));
  Reflect.set(socket, 'push', new Proxy(Reflect.get(socket, 'push'), keepIn(received)));
}

/** Taps each connection that this process opens to a broker. @returns the list of them, which grows */
function tapBrokers({ KAFKA_BROKERS = '', RABBITMQ_URL = '' }: NodeJS.ProcessEnv): Traffic[] {
  const brokersByPort = new Map<string | undefined, Traffic['broker']>([
    [URL.parse(`kafka://${KAFKA_BROKERS}`)?.port, 'kafka'],
    [URL.parse(RABBITMQ_URL)?.port, 'rabbitmq'],
  ]);
  const traffic: Traffic[] = [];
  tls.connect = new Proxy(tls.connect, {
    apply(connect, self, args: [tls.ConnectionOptions]) {
      const socket = Reflect.apply(connect, self, args) as tls.TLSSocket;
      const broker = brokersByPort.get(String(args[0].port));
      if (broker) {
        const kept: Traffic = { connection: traffic.length, broker, sent: [], received: [] };
        traffic.push(kept);
        tap(socket, kept);
      }
      return socket;
    },
  });
  syncBuiltinESMExports();
  return traffic;
}

function start(): void {
  v8.setFlagsFromString(ONLY_INTERPRET);
  const traffic = tapBrokers(process.env);
  let endCount = () => 0;
  let promises = 0;
  v8.promiseHooks.onInit(() => {
    promises += 1;
  });
  const answer = (peer: Socket) => {
    const report: Report = { bytes: endCount(), promises, traffic };
    peer.write(`${v8.serialize(report).toString('base64')}\n`);
    for (const { sent, received } of traffic) {
      sent.length = 0;
      received.length = 0;
    }
    promises = 0;
    endCount = countAllocations();
  };
  const folder = new URL(import.meta.url).searchParams.get('folder') ?? '';
  createServer((peer) => peer.unref().on('data', () => answer(peer)))
    .listen(path.join(folder, `${process.pid}.socket`))
    .unref();
}

// `tradewind deploy` only supervises. It passes its own flags on to the services, but not NODE_OPTIONS.
if (process.argv.includes('deploy')) process.execArgv.push('--import', import.meta.url);
else if (isMainThread) start();
