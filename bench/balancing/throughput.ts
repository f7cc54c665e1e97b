import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Benchmark } from '../benchmark.ts';
import { processTreeUsage } from '../embedded/process-usage.ts';
import { bars } from './bars.ts';
import { failed, now } from './load.ts';
import { BARE, EXPRESS, startBare, startExpress } from './proxies/node.ts';
import { add, compare, type Found } from './rows.ts';
import { findReleasedGateway, findSides, OURS, withScratch } from './sides.ts';
import { withStanding, type Standing } from './standing.ts';

const FULL = { runs: 5, sliceMs: 2_000, warmUpMs: 6_000 };
const SHORT = { runs: 1, sliceMs: 500, warmUpMs: 500 };
const CLIENTS = 64;
const BATCH = 1_000;

/** Measures each proxy's cost per request, as the rate that one core carries. */
export const throughput: Benchmark = ({ short, say }) =>
  withScratch(async ({ folder, issuer }) => {
    const { runs, sliceMs, warmUpMs } = short ? SHORT : FULL;
    const released = short ? [] : await findReleasedGateway(say);
    const starts = new Map([...findSides(say), ...released, [EXPRESS, startExpress], [BARE, startBare]]);
    const behaviour = { workers: 1_000, serviceMs: 0 };
    const headers = { authorization: `Bearer ${await issuer.issue({ customer: 'c-1' })}` };
    return withStanding(
      [...starts].map(([name, start]) => ({ name, start, folder, behaviour })),
      async (standing) => {
        const perCore: Found = new Map();
        const p99: Found = new Map();
        for (let run = 0; run <= runs; run += 1)
          for (const side of standing) {
            const measured = await slice(side, run === 0 ? warmUpMs : sliceMs, headers);
            if (run === 0) continue; // The first run only warms up Node's compiler.
            say(`  ${side.name} ${run}: ${measured.perCore.toFixed(0)} requests a second and core`);
            add(perCore, side.name, measured.perCore);
            add(p99, side.name, measured.p99);
          }
        const rows = compare({ what: 'requests a second and core', unit: '1/s', better: 'higher' }, perCore);
        const goal = compare(
          { what: 'requests a second and core', unit: '1/s', better: 'higher', goal: { ratio: 1.5 } },
          perCore,
        );
        return {
          title: 'What a request costs the gateway',
          headlines: [
            {
              what: 'requests a second and core',
              label: 'Requests that the gateway carries on one core',
              peers: [EXPRESS, 'HAProxy'],
            },
          ],
          method,
          runs,
          rows: [
            ...rows.map((row, at) => (row.peer?.name === EXPRESS ? (goal[at] ?? row) : row)),
            ...compare({ what: `latency with ${CLIENTS} clients, p99`, unit: 'ms', better: 'lower' }, p99),
          ],
          pictures: [
            bars('balancing-throughput', {
              alt: 'Requests that one core carries for the gateway, its newest release, Express with http-proxy-middleware, a bare proxy on Node, HAProxy and Envoy',
              unit: 'requests a second and core',
              bars: { [OURS]: [], ...Object.fromEntries(perCore) },
            }),
          ],
          limits,
        };
      },
    );
  });

async function slice(
  { clients, proxy }: Standing,
  forMs: number,
  headers: Record<string, string>,
): Promise<{ perCore: number; p99: number }> {
  const cpu = () => {
    const { nodeCpuMs, otherCpuMs } = processTreeUsage([proxy.pid]);
    return nodeCpuMs + otherCpuMs;
  };
  const send = async () => {
    const answers = await clients.sendInTurns(CLIENTS, BATCH, () => ({ path: '/orders', headers }));
    if (answers.some(failed)) throw new Error('a request failed');
    return answers;
  };
  await send(); // Reopens the connections that closed while the other proxies were measured.
  const before = cpu();
  const times: number[] = [];
  for (const until = now() + forMs; now() < until;) for (const { ms } of await send()) times.push(ms);
  return { perCore: times.length / ((cpu() - before) / 1_000), p99: percentile(times, 0.99) };
}

const method =
  `${CLIENTS} clients with kept connections send their next request when the last was answered; three replicas answer at once with 0.3 KB. Counted are the answers for each second of CPU that the proxy used. ` +
  'Express has the same checks as the gateway, by the same code: the token, and the rate of its caller. The newest release’s gateway runs from a checkout of its own. HAProxy and Envoy have one thread. They and the bare proxy on Node check nothing. Sides take turns, and each is warm before it counts.';

const limits =
  "CPU. About three quarters of the gateway's time go to the kernel, node:http and undici, which the bare proxy needs as well; its checks, its balancing and its policies come on top. HAProxy and Envoy are C and C++, and only pass on what they are given.";
