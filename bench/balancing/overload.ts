import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Benchmark } from '../benchmark.ts';
import { now, type Answer } from './load.ts';
import { rates, ratesPicture, type Rates } from './rates-picture.ts';
import { add, compare, type Found } from './rows.ts';
import { findSides, withScratch } from './sides.ts';
import { anonymous, withStanding, type Standing } from './standing.ts';

const FULL = { peakRequests: 1_500, forMs: 30_000, calmMs: 5_000 };
const SHORT = { peakRequests: 200, forMs: 1_000, calmMs: 500 };
const REPLICA = { workers: 2, serviceMs: 20 };
/** The capacity of all three replicas, in requests a second. */
const CAPACITY = (3 * REPLICA.workers * 1_000) / REPLICA.serviceMs;
/** This many clients keep every worker busy, with a few waiting. */
const PEAK_CLIENTS = 12;

/** Measures the proxies under ten times more requests than the replicas can answer. */
export const overload: Benchmark = ({ short, say }) =>
  withScratch(async ({ folder }) => {
    const phases = short ? SHORT : FULL;
    const found = { goodput: new Map(), ofPeak: new Map(), p99: new Map(), calm: new Map() } satisfies Record<
      string,
      Found
    >;
    const series: Rates[] = [];
    for (const [name, start] of findSides(say))
      await withStanding([{ name, start, folder, behaviour: REPLICA, capacity: REPLICA.workers }], async ([side]) => {
        if (!side) return;
        const { peak, goodput, p99, calmMs, answers, begun } = await run(side, phases);
        say(`  ${name}: ${goodput.toFixed(0)} of ${peak.toFixed(0)} requests/s`);
        add(found.goodput, name, goodput);
        add(found.ofPeak, name, (100 * goodput) / peak);
        add(found.p99, name, p99);
        add(found.calm, name, calmMs);
        series.push({
          label: name,
          values: rates(
            answers.filter(isAnswered).map(({ at, ms }) => at + ms),
            begun,
          ),
        });
      });
    const during = `${phases.forMs / 1_000} s of ten times the capacity`;
    return {
      title: 'Ten times more load than capacity',
      headlines: [
        { what: `${during}: answered`, label: `Requests answered at ten times the capacity of ${CAPACITY} a second` },
      ],
      method: method(phases),
      runs: 1,
      rows: [
        ...compare(
          {
            what: `${during}: answered, of its own peak`,
            unit: '%',
            better: 'higher',
            goal: { atLeast: 95 },
            noRatio:
              'Each side has another peak: Envoy’s is low, since it admits few requests until it has measured more.',
          },
          found.ofPeak,
        ),
        ...compare({ what: `${during}: answered`, unit: '1/s', better: 'higher' }, found.goodput),
        ...compare({ what: `${during}: p99 of what was answered`, unit: 'ms', better: 'lower' }, found.p99),
        ...compare(
          {
            what: 'time until all is normal again',
            unit: 'ms',
            better: 'lower',
            goal: { atMost: 1_000 },
            noRatio: 'A side that is normal at once has a time near zero.',
          },
          found.calm,
        ),
      ],
      pictures: [
        ratesPicture('balancing-overload', {
          alt: 'Requests answered a second during and after ten times more load than capacity',
          title: 'answered a second',
          series,
          reference: { value: CAPACITY, label: 'capacity' },
        }),
      ],
      limits:
        'The replicas, which always have work: what is admitted waits in a short queue. To refuse 2,700 requests a second takes much of a core in the gateway, and little in HAProxy and Envoy.',
    };
  });

const isAnswered = ({ status }: Answer) => status === 200;

interface Run {
  peak: number;
  goodput: number;
  p99: number;
  calmMs: number;
  begun: number;
  answers: Answer[];
}

async function run({ clients }: Standing, { peakRequests, forMs, calmMs }: typeof FULL): Promise<Run> {
  const before = now();
  const usual = (await clients.sendInTurns(PEAK_CLIENTS, peakRequests, anonymous)).filter(isAnswered);
  const peak = (1_000 * usual.length) / (now() - before);
  const begun = now();
  const storm = clients.sendAtRate(10 * CAPACITY, forMs, anonymous);
  await new Promise((resolve) => setTimeout(resolve, forMs));
  const over = now();
  const calm = await clients.sendAtRate(CAPACITY / 2, calmMs, anonymous);
  const answers = [...(await storm), ...calm];
  const good = answers.filter((each) => isAnswered(each) && each.at + each.ms < over);
  const limitMs =
    2 *
    percentile(
      usual.map(({ ms }) => ms),
      0.99,
    );
  const odd = calm.filter(({ ms, status }) => status !== 200 || ms > limitMs).map(({ at, ms }) => at + ms - over);
  return {
    peak,
    goodput: (1_000 * good.length) / (over - begun),
    p99: percentile(
      good.map(({ ms }) => ms),
      0.99,
    ),
    calmMs: Math.max(0, ...odd),
    begun,
    answers,
  };
}

const method = ({ forMs }: typeof FULL) =>
  `Three replicas with ${REPLICA.workers} workers each, ${REPLICA.serviceMs} ms a request: ${CAPACITY} requests/s. The peak is what ${PEAK_CLIENTS} clients get that wait for their answers; Envoy allows few requests at a time until it has measured more. ` +
  `Then ${10 * CAPACITY} GETs a second come for ${forMs / 1_000} s, from clients that do not try again, and afterwards half the capacity. Normal is a request that is answered within twice the 99th percentile at the peak. ` +
  'The gateway and Envoy (adaptive concurrency) find out by themselves how much they may let through; HAProxy is told (`maxconn`, and a queue of 100 ms).';
