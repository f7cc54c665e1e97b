import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import path from 'node:path';
import { now } from '../load.ts';

export interface Behaviour {
  /** The number of requests that the replica works on at a time. Others queue. */
  workers: number;
  /** How long each request takes; 0 answers at once. */
  serviceMs: number;
  /**
   * The replica's fault: `failing` answers 503, `broken` 500, `silent` not at all, and `unready` fails only its probes.
   */
  mode?: 'well' | 'failing' | 'broken' | 'silent' | 'unready';
}

export type UpstreamCommand = 'seen' | Partial<Behaviour>;
export type UpstreamMessage = { port: number } | { seen: number[] };

/** One replica of a service: a process that can be changed, killed, and started again at the same address. */
export class Replica {
  readonly name: string;
  readonly #behaviour: Behaviour;
  #port = 0;
  #process: ChildProcess | undefined;

  constructor(name: string, behaviour: Behaviour) {
    this.name = name;
    this.#behaviour = behaviour;
  }

  get port(): number {
    return this.#port;
  }

  get origin(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  /** Starts the replica at its previous address or, as a new pod does, at a new one. */
  async start(where: 'there' | 'elsewhere' = 'there'): Promise<void> {
    if (where === 'elsewhere') this.#port = 0;
    const args = [this.name, String(this.#port), JSON.stringify(this.#behaviour)];
    this.#process = fork(path.join(import.meta.dirname, 'main.ts'), args, { execArgv: [] });
    const [message] = (await once(this.#process, 'message')) as [{ port: number }];
    this.#port = message.port;
  }

  /** Changes the replica's behaviour until it is started again. */
  change(behaviour: Partial<Behaviour>): void {
    this.#process?.send(behaviour satisfies UpstreamCommand);
  }

  /** Returns the arrival times of the requests since the last call, in epoch ms. Probes do not count. */
  async seen(): Promise<number[]> {
    if (!this.#process) return [];
    this.#process.send('seen' satisfies UpstreamCommand);
    const [message] = (await once(this.#process, 'message')) as [{ seen: number[] }];
    return message.seen;
  }

  /**
   * Kills or freezes the replica.
   * @returns when that took effect, in epoch ms. For a kill, that is when a connection closes, the first sign that
   * others can see; the process releases its memory before that.
   */
  async fail(signal: 'SIGKILL' | 'SIGSTOP'): Promise<number> {
    const socket = connect(this.#port, '127.0.0.1').on('error', () => undefined);
    await once(socket, 'connect');
    const closed = new Promise((resolve) => socket.once('close', resolve));
    this.#process?.kill(signal);
    if (signal === 'SIGKILL') await closed;
    const at = now();
    socket.destroy();
    return at;
  }

  /**
   * Stops the replica.
   * @param signal SIGTERM lets it finish its requests.
   */
  async stop(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const child = this.#process;
    this.#process = undefined;
    if (!child || child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, 'exit');
    child.kill(signal);
    await exited;
  }
}

export async function startReplicas(count: number, behaviour: Behaviour): Promise<Replica[]> {
  const replicas = Array.from({ length: count }, (_, at) => new Replica(`r${at + 1}`, behaviour));
  await Promise.all(replicas.map((replica) => replica.start()));
  return replicas;
}
