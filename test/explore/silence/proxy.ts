import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';

/** Says whether the client falls silent at a statement: `after` it, or `within` it, before the Sync that commits it. */
export type Cut = (statement: string) => 'after' | 'within' | undefined;

const [QUERY, PARSE, BIND, SYNC] = [...'QPBS'].map((letter) => letter.charCodeAt(0));

/**
 * Stands between one process and PostgreSQL, and reads the statements that pass. Once it has fallen silent, nothing
 * passes on any connection, not even its end, as if the process were frozen.
 */
export class SilencingProxy {
  /** Resolves when the proxy falls silent. */
  readonly silence: Promise<void>;
  readonly #cut: Cut;
  readonly #sockets = new Set<Socket>();
  readonly #servers: ReturnType<typeof createServer>[] = [];
  readonly #fallen = Promise.withResolvers<void>();
  #state: 'open' | 'silent' | 'healed' = 'open';

  constructor(cut: Cut) {
    this.#cut = cut;
    this.silence = this.#fallen.promise;
  }

  /** Returns a URL that leads to the same database through this proxy. */
  async before(url: string): Promise<string> {
    const through = new URL(url);
    const [folder, port] = [through.searchParams.get('host'), Number(through.port)];
    const target = folder ? { path: `${folder}/.s.PGSQL.${port}` } : { host: '127.0.0.1', port };
    const server = createServer({ noDelay: true }, (client) =>
      this.#join(client, () => connect({ ...target, noDelay: true })),
    );
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    through.host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    through.searchParams.delete('host');
    return through.href;
  }

  /** Breaks the connections that there are, and lets new ones pass. */
  heal(): void {
    this.#state = 'healed';
    for (const socket of this.#sockets) socket.destroy();
    this.#sockets.clear();
  }

  close(): void {
    this.heal();
    for (const server of this.#servers) server.close();
  }

  #join(client: Socket, open: () => Socket): void {
    this.#sockets.add(client.on('error', () => undefined));
    if (this.#state === 'silent') return;
    const server = open();
    this.#sockets.add(server.on('error', () => undefined));
    const unlessSilent = (act: () => void) => void (this.#state !== 'silent' && act());
    server.on('data', (bytes) => unlessSilent(() => client.write(bytes)));
    server.on('close', () => unlessSilent(() => client.end()));
    client.on('close', () => unlessSilent(() => server.end()));
    const reader = new StatementReader();
    client.on('data', (bytes: Buffer) => {
      for (const { message, ends } of reader.read(bytes)) unlessSilent(() => this.#pass(server, message, ends));
    });
  }

  #pass(server: Socket, message: Buffer, statement: string | undefined): void {
    const cut = statement !== undefined && this.#state === 'open' ? this.#cut(statement) : undefined;
    if (cut !== 'within' || message[0] !== SYNC) server.write(message);
    if (!cut) return;
    this.#state = 'silent';
    this.#fallen.resolve();
  }
}

/** Splits what a client sends into messages. The one that ends a round trip comes with the text of its last statement. */
class StatementReader {
  readonly #prepared = new Map<string, string>();
  #rest = Buffer.alloc(0);
  /** The first message has no type before its length. */
  #typeBytes = 0;
  #bound = '';

  *read(bytes: Buffer): Iterable<{ message: Buffer; ends: string | undefined }> {
    this.#rest = Buffer.concat([this.#rest, bytes]);
    while (this.#rest.length >= this.#typeBytes + 4) {
      const size = this.#typeBytes + this.#rest.readInt32BE(this.#typeBytes);
      if (this.#rest.length < size) return;
      const message = this.#rest.subarray(0, size);
      [this.#rest, this.#typeBytes] = [this.#rest.subarray(size), 1];
      yield { message, ends: this.#statementEndedBy(message) };
    }
  }

  #statementEndedBy(message: Buffer): string | undefined {
    const [first = '', second = ''] = message.subarray(5).toString().split('\0', 2);
    if (message[0] === PARSE) this.#prepared.set(first, second);
    if (message[0] === BIND) this.#bound = this.#prepared.get(second) ?? '';
    return message[0] === QUERY ? first : message[0] === SYNC ? this.#bound : undefined;
  }
}
