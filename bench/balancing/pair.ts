import type { ChildProcess } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import type { Benchmark } from '../benchmark.ts';
import { row } from '../result.ts';
import { bars } from './bars.ts';
import { Clients, failed, now } from './load.ts';
import { forkGateway } from './proxies/gateway.ts';
import { end, waitUntilServing } from './proxies/proxy.ts';
import { withScratch } from './sides.ts';
import { anonymous } from './standing.ts';
import { startReplicas } from './upstream/replica.ts';

const FULL = { rounds: 10, afterMs: 1_500 };
const SHORT = { rounds: 1, afterMs: 1_000 };
const CLIENTS = 4;
/**
 * keepalived's takeover time according to keepalived.conf(5): the backup waits for three times `advert_int` (1 s) plus
 * its skew time, (256 - priority) / 256 s.
 */
const KEEPALIVED = { name: 'keepalived by its defaults, not measured', values: [3_609] };

/** Measures the takeover when the active one of two gateways on one port is killed, or hangs. */
export const pair: Benchmark = ({ short, say }) =>
  withScratch(async ({ folder }) => {
    const { rounds, afterMs } = short ? SHORT : FULL;
    const replicas = await startReplicas(1, { workers: 1_000, serviceMs: 1 });
    const gateways = await GatewayPair.start(folder, replicas[0]?.origin ?? '');
    const clients = new Clients(gateways.origin);
    const gaps = { SIGKILL: [] as number[], SIGSTOP: [] as number[] };
    const lost = { SIGKILL: 0, SIGSTOP: 0 };
    try {
      for (let round = 1; round <= rounds; round += 1)
        for (const signal of ['SIGKILL', 'SIGSTOP'] as const) {
          const asked = askWithoutPause(clients, now() + afterMs);
          await sleep(afterMs / 5);
          const gone = gateways.fail(signal);
          const { gapMs, lost: count } = await asked;
          say(`  ${signal} ${round}: ${gapMs.toFixed(0)} ms without an answer`);
          gaps[signal].push(gapMs);
          lost[signal] += count;
          await gateways.replace(gone);
        }
    } finally {
      await clients.close();
      await gateways.stop();
      await Promise.all(replicas.map((replica) => replica.stop()));
    }
    const common = {
      unit: 'ms',
      better: 'lower',
      peer: KEEPALIVED,
      noRatio: 'keepalived was not measured: its time is calculated from its default settings.',
    } as const;
    return {
      title: 'The active gateway of a pair fails',
      headlines: [
        {
          what: 'killed: longest time without an answer',
          label: 'Time without an answer when the active gateway is killed',
          peers: [],
        },
      ],
      method,
      runs: rounds,
      rows: [
        row({ ...common, what: 'killed: longest time without an answer', ours: gaps.SIGKILL, goal: { atMost: 100 } }),
        row({ ...common, what: 'hung: longest time without an answer', ours: gaps.SIGSTOP, goal: { atMost: 1_000 } }),
        row({
          what: 'killed: requests lost by clients that try again once',
          unit: 'requests',
          better: 'lower',
          ours: [lost.SIGKILL],
        }),
      ],
      pictures: [
        bars('balancing-pair', {
          alt: 'Longest time without an answer when the active gateway is killed or hangs, and for keepalived',
          unit: 'ms without an answer',
          bars: { killed: gaps.SIGKILL, hung: gaps.SIGSTOP, 'keepalived, calculated': KEEPALIVED.values },
        }),
      ],
      limits,
    };
  });

/** Sends requests by clients that retry once after 100 ms, while other clients measure the gap without responses. */
async function askWithoutPause(clients: Clients, until: number): Promise<{ gapMs: number; lost: number }> {
  const answered: number[] = [];
  let lost = 0;
  const watch = async (): Promise<void> => {
    for (let well = true; now() < until || !well;) {
      well = !failed(await clients.send(anonymous()));
      if (well) answered.push(now());
      else await sleep(2);
    }
  };
  const use = async (): Promise<void> => {
    while (now() < until) {
      if (!failed(await clients.send(anonymous()))) continue;
      await sleep(100);
      if (failed(await clients.send(anonymous()))) lost += 1;
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, () => [watch(), use()]).flat());
  const gapMs = Math.max(...answered.slice(1).map((at, index) => at - (answered[index] ?? at)));
  return { gapMs, lost };
}

interface Member {
  process: ChildProcess;
  adminPort: number;
}

/** Two gateways that share a port. */
class GatewayPair {
  readonly origin: string;
  readonly #start: () => Promise<Member>;
  readonly #file: string;
  readonly #members: Member[] = [];

  private constructor(port: number, file: string, start: () => Promise<Member>) {
    this.origin = `http://127.0.0.1:${port}`;
    this.#file = file;
    this.#start = start;
  }

  static async start(folder: string, service: string): Promise<GatewayPair> {
    const [port = 0] = await findFreePorts(1);
    const file = path.join(folder, 'gateway-port.json');
    rmSync(file, { force: true });
    const gateways = new GatewayPair(port, file, async () => {
      const [adminPort = 0] = await findFreePorts(1);
      const process = forkGateway({ port, adminPort, folder, service, settings: { PORT_HOLDER_FILE: file } });
      return { process, adminPort };
    });
    gateways.#members.push(await gateways.#start());
    await waitUntilServing(gateways.#members[0]?.process as ChildProcess, `${gateways.origin}/products`, 'the gateway');
    await gateways.replace();
    return gateways;
  }

  /** Sends a signal to the serving gateway, and returns it. */
  fail(signal: 'SIGKILL' | 'SIGSTOP'): Member | undefined {
    const { pid } = JSON.parse(readFileSync(this.#file, 'utf8')) as { pid: number };
    const active = this.#members.find((each) => each.process.pid === pid);
    active?.process.kill(signal);
    return active;
  }

  /** Replaces a gateway, and resolves when another one stands by. */
  async replace(gone?: Member): Promise<void> {
    if (gone) {
      this.#members.splice(this.#members.indexOf(gone), 1);
      await end(gone.process);
    }
    const next = await this.#start();
    this.#members.push(next);
    for (let state = ''; !state.includes('standby'); await sleep(20))
      state = await fetch(`http://127.0.0.1:${next.adminPort}/health/ready`).then(
        (answer) => answer.text(),
        () => '',
      );
  }

  async stop(): Promise<void> {
    await Promise.all(this.#members.map((each) => end(each.process)));
  }
}

const method =
  `Two gateways of one machine share a port; ${CLIENTS} clients ask without a pause, and as many try a failed request again once, after 100 ms. The one that serves is killed (\`kill -9\`) or ` +
  'stopped (SIGSTOP), and its successor stands by before the next round. keepalived 2 moves an address between two machines, and notices a dead one after three missed advertisements: `3 × advert_int + (256 - priority) / 256` s.';

const limits =
  'Killed: the system gives back the memory of the dead process before it frees the port. Hung: the other one waits for half a second of silence, since a process that only waits for a processor must not be killed.';
