import { isInHistory } from '../../compat/checkout.ts';
import { releases } from '../../compat/releases.ts';
import { withBed, type Bed } from '../../test/bed/bed.ts';
import { installProject } from '../../test/bed/install.ts';
import { today, versionOf, type Version } from '../../test/bed/versions.ts';
import type { Benchmark } from '../benchmark.ts';
import { row, type BenchmarkRow, type Goal, type Measured } from '../result.ts';
import { openFloor } from './floor/site.ts';
import { IN_FLIGHT, LONG, measureShop, PER_SECOND, type Turn } from './measure.ts';
import { openRestate } from './restate/site.ts';
import type { ShopSite } from './site.ts';
import { openTradewind } from './tradewind.ts';

const SYSTEM = new URL('../budget/loads/shop-system.ts', import.meta.url);
const NEW_PROJECT = { KAFKA_PARTITIONS: '48' };

interface Figure extends Pick<Measured, 'what' | 'unit' | 'better'> {
  of(turn: Turn): number;
}

const [FULL, EVEN] = [`${IN_FLIGHT} in flight`, `${PER_SECOND} orders/s`];
const FIGURES = {
  rate: { what: `${FULL}: orders settled`, unit: '1/s', better: 'higher', of: ({ full }) => full.rate },
  fullCpu: { what: `${FULL}: CPU per order`, unit: 'ms', better: 'lower', of: ({ full }) => full.cpuMs },
  wal: { what: `${FULL}: WAL per order`, unit: 'KB', better: 'lower', of: ({ full }) => full.walKb },
  evenCpu: { what: `${EVEN}: CPU per order`, unit: 'ms', better: 'lower', of: ({ even }) => even.cpuMs },
  p50: { what: `${EVEN}: placed → settled, p50`, unit: 'ms', better: 'lower', of: ({ even }) => even.latency.p50 },
} satisfies Record<string, Figure>;

type Shown = Partial<Record<keyof typeof FIGURES, Goal | null>>;

/** Measures a paid order of the shop as services, beside the newest release, Restate and the floor. */
export const shopCost: Benchmark = (options) =>
  withBed('installed', async ({ folder: installations }) => {
    const measure = (name: string, open: (bed: Bed) => Promise<ShopSite>) =>
      withBed('shop', async (bed) => {
        const say = (line: string) => options.say(`  ${name}, ${line}`);
        return measureShop(await open(bed), { ...options, say });
      });
    const measureVersion = (version: Version, env = {}) =>
      measure([version.name, ...Object.entries(env).flat()].join(' '), async (bed) =>
        openTradewind(await installProject(bed, { system: SYSTEM, version, installations, env })),
      );

    const ours = await measureVersion(today);
    const rows: BenchmarkRow[] = [];
    const newest = releases.at(-1);
    const released = newest && isInHistory(newest) ? await versionOf(newest) : undefined;
    if (released) {
      const goals = {
        rate: null,
        fullCpu: { ratio: 1.8 },
        wal: { atMost: 34 },
        evenCpu: { ratio: 1.67 },
        p50: { ratio: 2 },
      };
      rows.push(...rowsOf(ours, [released.name, await measureVersion(released)], goals));
    }
    const ofPeers = { rate: null, fullCpu: null, evenCpu: null, p50: null };
    rows.push(...rowsOf(ours, ['Restate', await measure('Restate', openRestate)], { ...ofPeers, rate: { ratio: 2 } }));
    rows.push(...rowsOf(ours, ['the floor', await measure('the floor', openFloor)], { ...ofPeers, wal: null }));
    const wide = await measureVersion(today, NEW_PROJECT);
    rows.push(...rowsOf(wide, ['4 partitions', ours], { fullCpu: null, evenCpu: null }, '48 partitions, '));
    const headlines = [
      { what: FIGURES.rate.what, label: 'Orders of the shop a second, as services', peers: ['Restate'] },
    ];
    return { title: 'The shop as services', method, runs: ours.length, limits, rows, headlines };
  });

function rowsOf(ours: Turn[], [name, peer]: [string, Turn[]], shown: Shown, prefix = ''): BenchmarkRow[] {
  return Object.entries(shown).map(([key, goal]) => {
    const { of, what, ...figure }: Figure = FIGURES[key as keyof Shown];
    const values = { ours: ours.map(of), peer: { name, values: peer.map(of) } };
    return row({ ...figure, ...values, what: prefix + what, unpaired: true, ...(goal && { goal }) });
  });
}

const method = [
  'The shop is installed from the tarball, and runs on compose with one process of each service. Kafka, RabbitMQ and PostgreSQL are in containers, with TLS. ' +
    'Its topics have four partitions, and a new project’s have 48. Every order is paid. Each side runs alone, and gets full load until its rate is steady. ' +
    `A turn is ${LONG.fullMs / 1_000} s of full load and ${LONG.evenMs / 1_000} s of orders at even distances. CPU is that of all services and servers, without what the load’s polls cost. The books are checked afterwards.`,
  'On Restate, the order is a workflow. Each participant and the history has a process and a database, and one statement for each call. ' +
    'It has no tokens, events or TLS, and reaches PostgreSQL by a Unix socket. ' +
    'The floor has our processes, hops, events, TLS and quorum queues, and nothing else: no validation, tokens, leases, parking, compensation or recovery.',
].join('\n\n');

const limits =
  'The sides run one after the other, so a machine whose speed drifts widens the ranges. The load shares the two cores, and Docker’s own processes are not counted.';
