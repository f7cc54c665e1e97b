import { setTimeout as sleep } from 'node:timers/promises';
import type { Benchmark } from '../benchmark.ts';
import { OrderMeter } from '../embedded/order-meter.ts';
import { summarize } from '../statistics.ts';
import { barPicture, compare, describeLedgers, middle, toBars, toRow } from './comparison.ts';
import { FULL_LOAD, inTurns, onBoth, turnsOf, type Sides, type Trial } from './trial.ts';
import { growthPer, readStored, readUsage, sum } from './usage.ts';

const STEADY = { perSecond: 10 };
const LONG = { fullMs: 10_000, steadyMs: 6_000, pauseMs: 1_000, idleMs: 3_000 };
const SHORT = { fullMs: 3_000, steadyMs: 3_000, pauseMs: 500, idleMs: 1_000 };

type Turn = Awaited<ReturnType<typeof measureTurn>>;

/** Measures what the same load costs the monolith and the services. */
export const cost: Benchmark = async (options) => {
  const sides = await onBoth(options, measureSide);
  const turns = { monolith: sides.monolith.measured.turns, services: sides.services.measured.turns };
  const all = compareAll(turns);
  const { cpu, p50, memory, rate, fullCpu, idleCpu } = all;
  return {
    title: 'The same load on both',
    finding:
      `At ${STEADY.perSecond} orders a second, an order takes ${middle(cpu.services)} ms of CPU as services and ${middle(cpu.monolith)} ms in the monolith. ` +
      `The services need ${middle(memory.services)} MB, and the monolith ${middle(memory.monolith)} MB.`,
    method: `${method} ${describeLedgers(sides)}`,
    limits,
    runs: turnsOf(options),
    rows: Object.values(all).map(toRow),
    inputs: {
      ...cpuByPart(turns.services),
      'cpu/monolith': summarize(turns.monolith.map(({ full }) => full.cpuMsBy.monolith ?? NaN)),
      ...Object.fromEntries(
        Object.entries(sides.services.measured.stored).map(([name, value]) => [name, summarize([value])]),
      ),
    },
    pictures: [
      barPicture({
        name: 'topologies-cost',
        alt: 'Latency, CPU, memory, rate and idle CPU of the monolith and of the services',
        columns: 2,
        bars: [p50, cpu, rate, fullCpu, memory, idleCpu].flatMap((each) => toBars(each, `${each.what} (${each.unit})`)),
      }),
    ],
  };
};

function compareAll(turns: Sides<Turn[]>) {
  const of = (what: string, unit: string, value: (turn: Turn) => number) => compare(turns, { what, unit }, value);
  const at = `${STEADY.perSecond} orders/s`;
  return {
    p50: of(`${at}: placed → settled, p50`, 'ms', ({ steady }) => steady.latency.p50),
    p95: of(`${at}: placed → settled, p95`, 'ms', ({ steady }) => steady.latency.p95),
    cpu: of(`${at}: CPU per order`, 'ms', ({ steady }) => steady.cpuMs),
    memory: of(`${at}: memory`, 'MB', ({ megabytes }) => megabytes),
    rate: compare(turns, { what: 'full load: orders settled', unit: '1/s', better: 'higher' }, ({ full }) => full.rate),
    fullCpu: of('full load: CPU per order', 'ms', ({ full }) => full.cpuMs),
    idleCpu: of('idle: CPU', '% of a core', ({ idle }) => 100 * idle.cores),
    programs: of('programs to run, servers included', 'programs', ({ idle }) => idle.programs),
    processes: of('processes, with PostgreSQL’s backends', 'processes', ({ idle }) => idle.processes),
  };
}

function cpuByPart(turns: Turn[]) {
  const names = Object.keys(turns[0]?.full.cpuMsBy ?? {});
  return Object.fromEntries(
    names.map((name) => [`cpu/${name}`, summarize(turns.map(({ full }) => full.cpuMsBy[name] ?? NaN))]),
  );
}

async function measureSide(trial: Trial) {
  const { topology, short, say } = trial;
  const load = await trial.prepareLoad();
  const meter = new OrderMeter(load, () => readUsage(topology).cpuMs);
  const roundMs = (short ? SHORT : LONG).fullMs;
  await meter.warmUp({ ...FULL_LOAD, roundMs, isShort: short, say: (line) => say(`    ${line}`) });
  const [before, settled] = [await readStored(topology), load.settled];
  const turns = await inTurns(trial, () => measureTurn(trial, meter));
  return { turns, stored: growthPer(load.settled - settled, before, await readStored(topology)) };
}

async function measureTurn(trial: Trial, meter: OrderMeter) {
  const { fullMs, steadyMs, pauseMs, idleMs } = trial.short ? SHORT : LONG;
  const full = await meter.atFullLoad(fullMs, FULL_LOAD.window);
  const steady = await meter.atRate(steadyMs, STEADY.perSecond);
  await sleep(pauseMs);
  const before = readUsage(trial.topology);
  await sleep(idleMs);
  const { at, cpuMs, processes } = readUsage(trial.topology);
  const cores = sum(Object.values(growthPer(at - before.at, before.cpuMs, cpuMs)));
  return { full, steady, megabytes: before.megabytes, idle: { cores, processes, programs: Object.keys(cpuMs).length } };
}

const method =
  `Each side starts once, and gets full load until its rate is steady. A turn is ${LONG.fullMs / 1_000} s with ${FULL_LOAD.window} orders in flight, ` +
  `${LONG.steadyMs / 1_000} s at ${STEADY.perSecond} orders a second, and ${LONG.idleMs / 1_000} s without load. What the load’s polls cost is taken off. ` +
  'CPU and memory (PSS) are those of all processes and servers, and CPU per order includes what they use when idle.';

const limits =
  'The difference is that of the whole topology: the services also have Kafka, RabbitMQ and TLS, which the monolith does without. ' +
  'Docker’s own processes and the services’ console are not counted. The load shares the cores, and all calls stay on one machine.';
