import { mkdirSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { deserialize } from 'node:v8';
import { addTo, type Sample } from '../counts.ts';
import type { Report } from './probe.ts';
import { AmqpWire, KafkaWire, type Wire } from './wire.ts';

/** Counts what the processes of a system do: what they allocate, and what they ask of the brokers. */
export class ProcessMeter {
  readonly #folder: string;
  readonly #probes = new Map<number, () => Promise<Report>>();
  readonly #wires = new Map<string, Wire>();

  /** @param folder for the sockets of the probes */
  constructor(folder: string) {
    mkdirSync(folder, { recursive: true });
    this.#folder = folder;
  }

  /** The value of NODE_OPTIONS that puts a probe into a process. */
  get nodeOptions(): string {
    const url = new URL('probe.ts', import.meta.url);
    url.searchParams.set('folder', this.#folder);
    return `--import ${url.href}`;
  }

  /** Adds the work of a process since the previous call. It rejects if the process has ended. */
  async addTo(sample: Sample, { name, pid }: { name: string; pid: number }): Promise<void> {
    const ask = this.#probes.getOrInsertComputed(pid, () => reachProbe(path.join(this.#folder, `${pid}.socket`)));
    const { bytes, promises, traffic } = await ask();
    addTo(sample, name, { allocated: bytes / 1_024, promises });
    // A process with brokers has their columns, also while it asks nothing of them.
    if (traffic.length > 0) addTo(sample, name, { requests: 0, published: 0, fetched: 0, messages: 0 });
    for (const { connection, broker, sent, received } of traffic) {
      const open = () => (broker === 'kafka' ? new KafkaWire() : new AmqpWire());
      const wire = this.#wires.getOrInsertComputed(`${pid} ${connection}`, open);
      for (const [what, counts] of wire.count(sent, received)) addTo(sample, `${name}: ${what}`, counts);
    }
  }
}

function reachProbe(file: string): () => Promise<Report> {
  const socket = connect(file);
  const lines = createInterface(socket)[Symbol.asyncIterator]();
  return async () => {
    socket.write('?');
    const line = await lines.next();
    if (line.done) throw new Error(`The process behind ${file} has ended.`);
    return deserialize(Buffer.from(line.value, 'base64')) as Report;
  };
}
