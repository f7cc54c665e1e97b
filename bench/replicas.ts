import type { Benchmark } from './benchmark.ts';
import { side } from './embedded/peers.ts';
import { describeLimits, OURS, rows } from './embedded/rows.ts';
import { sizes } from './embedded/sizes.ts';
import { measureInTurns } from './embedded/turns.ts';

const ONE = 'one process a service';
const PER_SECOND = 25;
const pods = (count: number) => ({ ...side('compose/tradewind.ts'), env: { PODS: String(count) } });

/** Measures the cost of a second process of each service, at the same rate and on the same servers. */
export const replicas: Benchmark = async ({ short, say }) => {
  const options = sizes(short, [{ window: 500, perSecond: PER_SECOND, warmUpMs: 10_000, measureMs: 10_000 }]);
  const [steady] = await measureInTurns({ ...options, sides: { [OURS]: pods(2), [ONE]: pods(1) }, say });
  return {
    title: 'Two processes a service',
    method:
      `The compose topology gets ${PER_SECOND} orders a second, with two processes of each of the six services and with one. ` +
      'Both have one gateway, one Kafka, one RabbitMQ and one PostgreSQL, whose CPU is counted too.',
    runs: options.runs,
    limits:
      `${describeLimits(steady)} Two processes halve each batch, and each compiles its own code and keeps its own caches. ` +
      'If a side settles fewer orders than it gets, its cost is that of an overloaded machine, and the rates are not the same.',
    rows: rows(steady, 'two processes a service', {
      rate: {},
      cpu: { [ONE]: { ratio: 1 / 1.25 } },
      nodeCpu: {},
      p50: {},
      memory: {},
    }),
  };
};
