import type { Benchmark } from '../benchmark.ts';
import type { Answer } from './load.ts';
import { ANONYMOUS_PATH } from './proxies/gateway.ts';
import { add, compare, type Found } from './rows.ts';
import { findSides, withScratch } from './sides.ts';
import { untilActive, withStanding, type Standing, type StandingOptions } from './standing.ts';

const FULL = { runs: 3, requests: 3_000 };
const SHORT = { runs: 1, requests: 600 };
const CLIENTS = 16;

/** How requests are spread over three equal replicas, and what changes for clients when one leaves. */
export const spread: Benchmark = ({ short, say }) =>
  withScratch(async ({ folder, issuer }) => {
    const { runs, requests } = short ? SHORT : FULL;
    const behaviour = { workers: 1_000, serviceMs: 1 };
    const sides = [...findSides(say)].map(([name, start]) => ({ name, start, folder, behaviour }));
    const headers = { authorization: `Bearer ${await issuer.issue({ customer: 'c-1' })}` };
    const found = { uneven: new Map(), unevenClients: new Map(), moved: new Map() } satisfies Record<string, Found>;
    for (let run = 0; run < runs; run += 1)
      for (const side of sides) {
        add(found.uneven, side.name, await roundRobin(side, requests, headers));
        const { uneven, moved } = await ipHash(side, requests);
        add(found.unevenClients, side.name, uneven);
        add(found.moved, side.name, moved);
      }
    return {
      title: 'Three equal replicas',
      method: method(requests),
      runs,
      rows: [
        ...compare(
          {
            what: `round robin, ${requests} requests: furthest from a third`,
            unit: 'requests',
            better: 'lower',
            goal: { atMost: 1 },
          },
          found.uneven,
        ),
        ...compare(
          { what: 'IP hash: furthest from a third of the clients', unit: '%', better: 'lower', goal: { atMost: 15 } },
          found.unevenClients,
        ),
        ...compare(
          {
            what: 'IP hash: clients that move when one of three leaves',
            unit: '%',
            better: 'lower',
            goal: { atMost: 38.3 },
          },
          found.moved,
        ),
      ],
      limits,
    };
  });

/**
 * Measures round robin with writes, since each reaches one replica, whereas the gateway hedges a slow read at another.
 */
function roundRobin(options: StandingOptions, requests: number, headers: Record<string, string>): Promise<number> {
  const write = () => ({ method: 'POST' as const, path: '/views/order-history.orders/rebuild', headers });
  return withStanding([options], async ([side]) =>
    side ? furthestFromThird(await side.clients.sendInTurns(CLIENTS, requests, write)) : NaN,
  );
}

/** Measures in per cent how unevenly IP hashing spreads clients, and how many move when a replica leaves. */
function ipHash(options: StandingOptions, requests: number): Promise<{ uneven: number; moved: number }> {
  return withStanding([{ ...options, balancing: 'ip-hash' }], async ([side]) => {
    if (!side) return { uneven: NaN, moved: NaN };
    const before = await homes(side, requests);
    await side.replicas[0]?.stop('SIGTERM');
    await untilActive(side, 2);
    const after = await homes(side, requests);
    const moved = before.filter(({ replica }, client) => after[client]?.replica !== replica).length;
    return { uneven: (300 * furthestFromThird(before)) / requests, moved: (100 * moved) / requests };
  });
}

/** Returns the replica to which each client is sent. */
async function homes({ clients }: Standing, count: number): Promise<Answer[]> {
  const answers: Answer[] = [];
  await clients.sendInTurns(CLIENTS, count, (client) => ({
    path: ANONYMOUS_PATH,
    headers: { 'x-forwarded-for': `10.${client >> 16}.${(client >> 8) & 255}.${client & 255}` },
    answered: (answer) => (answers[client] = answer),
  }));
  return answers;
}

function furthestFromThird(answers: Answer[]): number {
  const counts = ['r1', 'r2', 'r3'].map((name) => answers.filter(({ replica }) => replica === name).length);
  return Math.max(...counts.map((count) => Math.abs(count - answers.length / 3)));
}

const method = (requests: number) =>
  `${requests} requests from ${CLIENTS} clients at a time. For round robin they are writes, which nobody makes again: a read that takes long may count twice. For IP hash each request is of another client, named by \`X-Forwarded-For\` from a trusted proxy; ` +
  'then one replica stops, and the same clients come again. HAProxy hashes consistently with bounded load (`hash-balance-factor 125`), Envoy with Maglev.';

const limits =
  'A third of the clients has to move, since its replica is gone. How evenly the clients are spread is chance: a replica gets what the hash gives it.';
