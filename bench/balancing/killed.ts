import { percentile } from '@tradewind/run/os/percentile.ts';
import type { Benchmark } from '../benchmark.ts';
import { latencyPicture, type Series } from './latency-picture.ts';
import { failed } from './load.ts';
import { add, compare, type Found } from './rows.ts';
import { findSides, withScratch } from './sides.ts';
import { failUnderLoad, replace, untilActive, withStanding, type Standing } from './standing.ts';

const FULL = { kills: 100, hangs: 5 };
const SHORT = { kills: 2, hangs: 1 };
const KILL = { signal: 'SIGKILL', perSecond: 1_500, beforeMs: 80, afterMs: 220 } as const;
const HANG = { signal: 'SIGSTOP', perSecond: 500, beforeMs: 200, afterMs: 1_300 } as const;

/** Measures what clients notice when one of three replicas is killed, or hangs, under load. */
export const killed: Benchmark = ({ short, say }) =>
  withScratch(({ folder }) => {
    const runs = short ? SHORT : FULL;
    const behaviour = { workers: 1_000, serviceMs: 5 };
    const sides = [...findSides(say)].map(([name, start]) => ({ name, start, folder, behaviour, watched: true }));
    return withStanding(sides, async (standing) => {
      const kills = await inTurns(standing, runs.kills, KILL);
      const hangs = await inTurns(standing, runs.hangs, HANG);
      return {
        title: 'A replica is killed, or hangs',
        headlines: [
          {
            what: `killed ${runs.kills} times: failed requests`,
            label: `Failed GETs when a replica is killed under load, ${runs.kills} times`,
            peers: ['HAProxy'],
          },
        ],
        method: method(runs),
        runs: runs.kills,
        rows: [
          ...compare(
            {
              what: `killed ${runs.kills} times: failed requests`,
              unit: 'requests',
              better: 'lower',
              goal: { atMost: 0 },
            },
            kills.failed,
          ),
          ...compare(
            { what: 'killed: last request sent there, p99', unit: 'ms', better: 'lower', goal: { atMost: 5 } },
            p99(kills.lost),
          ),
          ...compare(
            { what: `hung ${runs.hangs} times: failed requests`, unit: 'requests', better: 'lower' },
            hangs.failed,
          ),
          ...compare(
            { what: 'hung: last request sent there', unit: 'ms', better: 'lower', goal: { atMost: 500 } },
            hangs.lost,
          ),
        ],
        pictures: [
          latencyPicture('balancing-killed', 'Latency of each request before and after a replica is killed or hangs', [
            ...kills.series,
            ...hangs.series,
          ]),
        ],
        limits,
      };
    });
  });

interface Turns {
  failed: Found;
  lost: Found;
  /** The requests around the last fault, for the picture. */
  series: Series[];
}

/** Measures the sides in turns, so that one side's replica returns while the others are measured. */
async function inTurns(standing: Standing[], rounds: number, fault: typeof KILL | typeof HANG): Promise<Turns> {
  const found: Turns = { failed: new Map(), lost: new Map(), series: [] };
  for (let round = 0; round < rounds; round += 1)
    for (const side of standing) {
      const replica = side.replicas[round % side.replicas.length];
      if (!replica) continue;
      await untilActive(side, side.replicas.length);
      const { at, lostMs, answers } = await failUnderLoad(side, replica, fault);
      add(found.failed, side.name, answers.filter(failed).length);
      add(found.lost, side.name, lostMs);
      if (round === rounds - 1) found.series.push({ side: side.name, event: fault.signal, at, answers });
      await replace(side, replica);
    }
  return { ...found, failed: new Map([...found.failed].map(([name, each]) => [name, [sum(each)]])) };
}

const sum = (values: number[]) => values.reduce((total, each) => total + each, 0);
const p99 = (found: Found): Found => new Map([...found].map(([name, each]) => [name, [percentile(each, 0.99)]]));

const method = ({ kills, hangs }: typeof FULL) =>
  `Three replicas behind each proxy answer within 5 ms. One is killed (\`kill -9\`, ${kills} times, at 1,500 requests/s), or hangs ` +
  `(SIGSTOP, ${hangs} times, at 500/s); its successor is back before the next turn. Clients send GETs and do not try again. The last ` +
  'request sent there is by the account of each proxy: when its HTTP client was given it, or when a request arrived that had to be sent again. HAProxy and Envoy probe as often as ' +
  'the gateway, mark a replica down by its first broken connection, try again elsewhere, and take a request back after 500 ms.';

const limits =
  'When the process dies, the kernel closes its connections, the newest first, and the clock starts with that one. The gateway knows as soon as its event loop comes to the first of its own, busy or idle. A replica that hangs ' +
  'gets no more requests once it has answered nothing for 200 ms, while others do answer.';
