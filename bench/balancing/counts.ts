import { failed } from './load.ts';
import type { CountCommand, Counts } from './proxies/count-work.ts';
import { startGateway } from './proxies/gateway.ts';
import { BARE, EXPRESS, startBare, startExpress } from './proxies/node.ts';
import { findReleasedGateway, OURS, withScratch } from './sides.ts';
import { withStanding, type Standing } from './standing.ts';

/**
 * `node bench/balancing/counts.ts` prints the bytes and objects that one request costs each proxy on Node. The counts
 * do not vary with the machine.
 */
const CLIENTS = 64;
/** The warm-up lets V8 compile the code, which then allocates less. */
const WARM_UP = 8_000;
const REQUESTS = 2_000;

const say = (line: string) => void process.stderr.write(`${line}\n`);
const starts = [
  [OURS, startGateway],
  ...(await findReleasedGateway(say)),
  [EXPRESS, startExpress],
  [BARE, startBare],
] as const;
const preload = new URL('proxies/count-work.ts', import.meta.url).href;

await withScratch(async ({ folder, issuer }) => {
  const headers = { authorization: `Bearer ${await issuer.issue({ customer: 'c-1' })}` };
  const behaviour = { workers: 1_000, serviceMs: 0 };
  const table: Record<string, Counts> = {};
  for (const [name, start] of starts) {
    say(`Counting ${name}`);
    await withStanding([{ name, start, folder, behaviour, preload }], async ([side]) => {
      if (side) table[name] = await countPerRequest(side, headers);
    });
  }
  console.table(table);
});

async function countPerRequest({ clients, proxy }: Standing, headers: Record<string, string>): Promise<Counts> {
  const send = async (total: number) => {
    const answers = await clients.sendInTurns(CLIENTS, total, () => ({ path: '/orders', headers }));
    if (answers.some(failed)) throw new Error('a request failed');
  };
  const tell = (command: CountCommand) => proxy.ask?.(command) as Promise<Counts>;
  await send(WARM_UP);
  const counts: Counts = {};
  for (const counter of ['bytes', 'objects'] as const) {
    await tell(counter);
    await send(REQUESTS);
    for (const [name, total] of Object.entries(await tell('stop')))
      counts[name] = Number((total / REQUESTS).toFixed(1));
  }
  return counts;
}
