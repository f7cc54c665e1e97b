import { expect, jest, test } from '@jest/globals';
import { declareSystem } from './declare.ts';
import { createDice } from './dice.ts';
import { drawPlan } from './plan.ts';
import { drawRequests, listReads, type Request } from './requests.ts';
import { onMemory, onPostgres, type Stage } from './stages.ts';

jest.setTimeout(180_000);

const REQUESTS = 40;
const { SEED, SEEDS, FROM } = process.env;
const seeds = SEED ? [Number(SEED)] : Array.from({ length: Number(SEEDS || 3) }, (_, at) => Number(FROM || 1) + at);

/** Sends a request, and the requests for its further pages. An answer's `instance` names the request, and is left out. */
async function ask(stage: Stage, request: Request, cursor = ''): Promise<unknown[]> {
  const { status, body } = await stage.send({ ...request, line: request.line + cursor });
  const { nextCursor } = body;
  const further =
    request.line.includes('?') && typeof nextCursor === 'string'
      ? await ask(stage, request, `&cursor=${nextCursor}`)
      : [];
  return [{ request, status, body: { ...body, instance: undefined } }, ...further];
}

test.each(seeds)('the system of seed %i gives the same results on memory and on PostgreSQL', async (seed) => {
  const dice = createDice(`random system ${seed}`);
  const plan = drawPlan(dice);
  const requests = drawRequests(plan, dice, REQUESTS);
  const [memory, postgres] = [onMemory(declareSystem(plan)), onPostgres(declareSystem(plan))];
  const compare = async (observe: (stage: Stage) => Promise<unknown>) => {
    const expected = await observe(memory);
    // JSON text also shows the order of fields, which a client may see.
    expect(JSON.stringify(await observe(postgres), null, 1)).toBe(JSON.stringify(expected, null, 1));
  };
  try {
    for (const [at, request] of requests.entries()) {
      // After the second start, states come from snapshots and events instead of the cache.
      if (at % (REQUESTS / 2) === 0) await compare((stage) => stage.start().then(stage.settle));
      await compare((stage) => ask(stage, request).finally(stage.settle));
    }
    expect(await postgres.checkLedger()).toMatchObject({ holds: true });
    for (const service of plan.services) await compare((stage) => stage.stored(service));
    for (const read of listReads(plan, dice)) await compare((stage) => ask(stage, read));
  } finally {
    await Promise.all([memory.close(), postgres.close()]);
  }
});
