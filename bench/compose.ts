import path from 'node:path';
import type { Benchmark } from './benchmark.ts';
import { describeLimits, rows, type Goals, type Sides } from './embedded/rows.ts';
import { PEERS } from './embedded/peers.ts';
import { measureInTurns, type Side } from './embedded/turns.ts';

const OURS = 'Tradewind, compose';
const EMBEDDED = 'Tradewind, embedded';
const side = (file: string): Side => ({ program: path.join(import.meta.dirname, file) });
const SIDES = {
  [OURS]: side('compose/tradewind.ts'),
  [EMBEDDED]: side('embedded/tradewind.ts'),
  ...PEERS,
};
const WINDOW = 80;
const FULL = { runs: 3, products: 1_000, customers: 500, window: WINDOW, warmUpMs: 8_000, measureMs: 15_000 };
const SHORT = { runs: 1, products: 100, customers: 30, window: WINDOW, warmUpMs: 1_000, measureMs: 2_000 };
const GOALS: Goals = {
  'orders settled': { [EMBEDDED]: { atLeast: 150 } },
  'CPU per order': { [EMBEDDED]: { atMost: 12 } },
};

/** The order saga in the compose topology, beside the embedded one and beside other workflow engines. */
export const compose: Benchmark = async ({ short, say }) => {
  const options = short ? SHORT : FULL;
  const { [OURS]: ours = [], ...peers } = Object.fromEntries(await measureInTurns({ ...options, sides: SIDES, say }));
  const sides: Sides = { ours, peers: new Map(Object.entries(peers)) };
  return {
    title: 'The order saga in the compose topology',
    method,
    runs: options.runs,
    limits: `${describeLimits(sides)} ${profile}`,
    rows: rows(sides, GOALS),
  };
};

const method =
  `As in the embedded topology: the same workload, ${WINDOW} orders unsettled at any time, sides in turns, books checked after each run. ` +
  'Compose is seven processes, Kafka, RabbitMQ and PostgreSQL in containers with TLS, users and permissions, all on this machine; ' +
  'its CPU and memory are those of the processes and of the containers. Latencies include both brokers.';

const profile =
  '`node bench/profile-compose.ts` shows half of the CPU in the seven services, and half in Kafka, PostgreSQL and RabbitMQ; Docker’s port proxies and health checks take a tenth more, which the table does not count. Each process pays for a request rather than a message, and 80 orders spread over a dozen steps make small batches.';
