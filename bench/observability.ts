import { withBed } from '../test/bed/bed.ts';
import type { Benchmark } from './benchmark.ts';
import { startSink } from './observability/sink.ts';
import { measureRounds, type Round } from './observability/rounds.ts';
import { programs, OFF, type SideName } from './observability/sides.ts';
import { row, type BenchmarkRow } from './result.ts';
import { interval } from './statistics.ts';
import { bars } from './balancing/bars.ts';

const FULL = { rounds: 20, products: 1_000, customers: 500, sliceMs: 3_000 };
const SHORT = { rounds: 1, products: 100, customers: 30, sliceMs: 500 };

/** Measures what tracing adds to an order's CPU time, against OpenTelemetry's automatic instrumentation. */
export const observability: Benchmark = ({ short, say }) =>
  withBed('tracing', async (bed) => {
    const options = short ? SHORT : FULL;
    const sink = await startSink();
    bed.defer(() => sink.stop());
    const rounds = await measureRounds({ ...options, bed, sides: programs(sink.url), say });
    say(`  ${(sink.bytes / 1e6).toFixed(0)} MB of spans were sent`);
    return {
      title: 'What tracing costs an order',
      headlines: [
        {
          what: 'every order traced: times what it costs without',
          label: 'CPU of a traced order, against an untraced one',
        },
      ],
      method,
      runs: rounds.length,
      rows: rows(rounds),
      pictures: [
        bars('tracing-cost', {
          alt: 'CPU per order without tracing, with one trace in a hundred, with every trace, and with automatic instrumentation',
          unit: 'ms of CPU per order',
          bars: Object.fromEntries(names(rounds).map((name) => [name, rounds.map((each) => each[name])])),
        }),
      ],
      limits,
    };
  });

const names = ([first]: Round[]) => Object.keys(first ?? {}) as SideName[];

function rows(rounds: Round[]): BenchmarkRow[] {
  const goals: Partial<Record<SideName, number>> = { '1 % traced': 1.02, 'every order traced': 1.15 };
  const cost = (name: SideName) => rounds.map((each) => each[name]);
  return names(rounds).flatMap((name) => {
    const own = row({ what: `CPU per order, ${name}`, unit: 'ms', better: 'lower', ours: cost(name) });
    if (name === OFF) return [own];
    const times = interval(rounds.map((each) => each[name] / each[OFF]));
    const goal = goals[name];
    return [
      own,
      {
        ...row({ what: `${name}: times what it costs without`, unit: '×', better: 'lower', ours: [times.median] }),
        ours: times,
        goal: goal === undefined ? null : { atMost: goal },
      },
    ];
  });
}

const method =
  'The demo’s orders in the embedded topology, four platforms beside each other, each with a PostgreSQL of its own. In each round every one of them gets the load for ' +
  'three seconds, one after the other and in another order each time; its CPU time is that of all its processes until the last order has settled. Spans are sent by OTLP, as ' +
  'OpenTelemetry’s SDK does by default, to a server of the load generator’s process, which is not counted. The ratio is that within a round: the median of all, ' +
  'with its 95 % confidence interval in brackets. Automatic instrumentation is ' +
  '`@opentelemetry/auto-instrumentations-node` as it comes, every request traced.';

const limits =
  'A confirmed order has nearly 60 spans. Each is made by the SDK, given to the console, and written as a message for the collector.';
