import { setTimeout as sleep } from 'node:timers/promises';
import { fetchOutcomes } from '@tradewind/shop/demo/outcomes.ts';
import type { Benchmark } from '../benchmark.ts';
import type { ClosedLoopLoad } from '../embedded/closed-loop-load.ts';
import type { Pressure } from '../embedded/load.ts';
import { summarize } from '../statistics.ts';
import { barPicture, compare, describeLedgers, middle, toBars, toRow } from './comparison.ts';
import { FULL_LOAD, inTurns, onBoth, RUN, turnsOf, type Sides, type Trial } from './trial.ts';
import { growthPer, readStored, readUsage, sum } from './usage.ts';

const STEADY = { window: 500, perSecond: 10 };
const LONG = { warmUpMs: 30_000, fullMs: 10_000, steadyMs: 6_000, pauseMs: 1_000, idleMs: 3_000 };
const SHORT = { warmUpMs: 2_000, fullMs: 3_000, steadyMs: 3_000, pauseMs: 500, idleMs: 1_000 };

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
      'cpu/monolith': summarize(turns.monolith.map(({ full }) => full.cpuMs.monolith ?? NaN)),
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
    cpu: of(`${at}: CPU per order`, 'ms', ({ steady }) => sum(Object.values(steady.cpuMs))),
    memory: of(`${at}: memory`, 'MB', ({ steady }) => steady.megabytes),
    rate: compare(turns, { what: 'full load: orders settled', unit: '1/s', better: 'higher' }, ({ full }) => full.rate),
    fullCpu: of('full load: CPU per order', 'ms', ({ full }) => sum(Object.values(full.cpuMs))),
    idleCpu: of('idle: CPU', '% of a core', ({ idle }) => 100 * idle.cores),
    programs: of('programs to run, servers included', 'programs', ({ idle }) => idle.programs),
    processes: of('processes, with PostgreSQL’s backends', 'processes', ({ idle }) => idle.processes),
  };
}

function cpuByPart(turns: Turn[]) {
  const names = Object.keys(turns[0]?.full.cpuMs ?? {});
  return Object.fromEntries(
    names.map((name) => [`cpu/${name}`, summarize(turns.map(({ full }) => full.cpuMs[name] ?? NaN))]),
  );
}

async function measureSide(trial: Trial) {
  const load = await trial.prepareLoad();
  await load.runFor((trial.short ? SHORT : LONG).warmUpMs, FULL_LOAD);
  await load.drain(60_000);
  const [before, settled] = [await readStored(trial.topology), load.settled];
  const turns = await inTurns(trial, () => measureTurn(trial, load));
  return { turns, stored: growthPer(load.settled - settled, before, await readStored(trial.topology)) };
}

async function measureTurn(trial: Trial, load: ClosedLoopLoad) {
  const { fullMs, steadyMs, pauseMs, idleMs } = trial.short ? SHORT : LONG;
  const full = await measureLoad(trial, load, FULL_LOAD, fullMs);
  const steady = await measureLoad(trial, load, STEADY, steadyMs);
  await sleep(pauseMs);
  const before = readUsage(trial.topology);
  await sleep(idleMs);
  const { at, cpuMs, processes } = readUsage(trial.topology);
  const cores = sum(Object.values(growthPer(at - before.at, before.cpuMs, cpuMs)));
  return { full, steady, idle: { cores, processes, programs: Object.keys(cpuMs).length } };
}

/**
 * Measures a load from its first order until its last has settled. Orders settle in waves, so a count within a few
 * seconds of a running load would depend on where those seconds begin.
 */
async function measureLoad({ topology, client }: Trial, load: ClosedLoopLoad, pressure: Pressure, ms: number) {
  const [before, settledBefore, since] = [readUsage(topology), load.settled, new Date().toISOString()];
  await load.runFor(ms, pressure);
  await load.drain(60_000);
  const seconds = (performance.now() - before.at) / 1_000;
  const { cpuMs, megabytes } = readUsage(topology);
  const settled = load.settled - settledBefore;
  const { latency } = await fetchOutcomes(client, RUN, since);
  return { rate: settled / seconds, cpuMs: growthPer(settled, before.cpuMs, cpuMs), megabytes, latency };
}

const method =
  `Each side starts once, and gets ${LONG.warmUpMs / 1_000} s of full load that do not count. A turn is ${LONG.fullMs / 1_000} s with ${FULL_LOAD.window} orders in flight, ` +
  `${LONG.steadyMs / 1_000} s at ${STEADY.perSecond} orders a second, and ${LONG.idleMs / 1_000} s without load. Each load is measured until its last order has settled. ` +
  'CPU and memory (PSS) are those of all processes and servers, and CPU per order includes what they use when idle.';

const limits =
  'The difference is that of the whole topology: the services also have Kafka, RabbitMQ and TLS, which the monolith does without. ' +
  'Docker’s own processes and the services’ console are not counted. The load shares the cores, and all calls stay on one machine. ' +
  'The phases are short, and Kafka’s JVM may still be compiling.';
