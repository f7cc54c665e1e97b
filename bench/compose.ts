import { releases } from '../compat/releases.ts';
import type { Benchmark } from './benchmark.ts';
import { releasedSides, side } from './embedded/peers.ts';
import { describeLimits, OURS, rows } from './embedded/rows.ts';
import { sizes } from './embedded/sizes.ts';
import { measureInTurns } from './embedded/turns.ts';

const PROGRAM = 'compose/tradewind.ts';

/** Measures the order saga in the compose topology, beside the newest release. */
export const compose: Benchmark = async ({ short, say }) => {
  const options = sizes(short, [{ window: 80, warmUpMs: 10_000, measureMs: 10_000 }]);
  const theirs = await releasedSides(releases.slice(-1), PROGRAM, say);
  const [version] = Object.keys(theirs);
  if (version === undefined) return undefined;
  const [busy] = await measureInTurns({ ...options, sides: { [OURS]: side(PROGRAM), ...theirs }, say });
  return {
    title: 'The order saga in the compose topology',
    method,
    runs: options.runs,
    limits: `${describeLimits(busy)} ${profile}`,
    headlines: [
      {
        what: 'compose, 80 in flight: orders settled',
        label: 'Orders settled as seven processes on Kafka and RabbitMQ',
        peers: [],
      },
    ],
    rows: rows(busy, 'compose, 80 in flight', {
      rate: { [version]: { ratio: 1.6 } },
      p50: {},
      p99: {},
      cpu: {},
      nodeCpu: {},
      memory: {},
    }),
  };
};

const method =
  'The workload is that of the embedded topology; the sides take turns, and the books are checked after each run. ' +
  'Compose is seven processes, and Kafka, RabbitMQ and PostgreSQL in containers with TLS, users and permissions, all on this machine. ' +
  'Its CPU and memory are those of the processes and of the containers. Latencies include both brokers.';

const profile =
  '`node bench/profile-compose.ts` shows the CPU by process and thread, with Docker’s port proxies and health checks, which the table does not count. Each process pays for a request rather than a message, and 80 orders spread over a dozen steps make small batches. ' +
  'In one of ten turns, on another machine, orders took over 20 s while these processes used 0.7 cores. Its books held, and its cause is not known: what the rest of that machine did was not recorded. It has not come again in 30 runs, half of them on a quiet machine.';
