import assert from 'node:assert/strict';
import type { TraceSummary, TraceView } from '@tradewind/console/traces/store.ts';
import { findTraces } from '../../../charts/test/prometheus.ts';
import type { Client } from '../../../test/bed/client.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';

const SAGAS = 8;
/** This pause is longer than the collector waits before it decides on a trace. */
const PAUSE_MS = 30_000;

/** Adds a saga that only waits to the text of sales.ts, since each saga of the example has its outcome at once. */
export function withPausingSaga(sales: string): string {
  const pausing = `saga(sales, 'pause', { input: z.object({ pauseId: id, until: z.number() }), id: 'pauseId' }).waitUntil(({ until }) => until)`;
  return sales
    .replace('import { ', '$&saga, ')
    .replace("get('/orders',", `post('/pauses', ${pausing}, { roles: ['operator'] }), $&`);
}

/** Checks that the console gets the trace of each unsettled saga, but not that of each quick request. */
export async function checkUnsettledTraces(client: Client, consoleOrigin: string): Promise<string> {
  for (let number = 0; number < SAGAS; number += 1) {
    assert.equal((await client.send('/orders?tenant=north&customerId=olga')).status, 200);
    const pause = { pauseId: `pause-${number}`, until: Date.now() + PAUSE_MS };
    assert.equal((await client.send('/pauses?tenant=north', pause)).status, 202);
  }
  const countOf = async (request: string) => {
    const { traces } = (await (await fetch(`${consoleOrigin}/console/api/traces`)).json()) as {
      traces: TraceSummary[];
    };
    return traces.filter(({ name }) => name === request).length;
  };
  const areTraced = async () => (await countOf('POST /pauses')) === SAGAS;
  await waitUntil('each unsettled saga has a trace', areTraced, { withinMs: 90_000, everyMs: 1_000 });
  const quick = await countOf('GET /orders');
  assert.ok(quick < SAGAS, 'the collector keeps every trace');
  return `the console has traces of all ${SAGAS} unsettled sagas, and of ${quick} of ${SAGAS} quick requests`;
}

/** Checks that a histogram's exemplars of the last minute lead to traces in the console. */
export async function checkExemplars(histogram: string, prometheus: string, consoleOrigin: string): Promise<string> {
  const ids = [...new Set(await findTraces(prometheus, histogram))];
  assert.notEqual(ids.length, 0, `${histogram} has no exemplars. Does Prometheus have the feature exemplar-storage?`);
  const kept = await countTraced(consoleOrigin, ids);
  const seen = `the console has ${kept} of the ${ids.length} traces that the exemplars of ${histogram} name`;
  assert.ok(kept > 0, seen);
  return seen;
}

async function countTraced(consoleOrigin: string, ids: string[]): Promise<number> {
  let count = 0;
  for (const id of ids) {
    const reply = await fetch(`${consoleOrigin}/console/api/traces/${id}`);
    if (((await reply.json()) as TraceView).spans.length > 0) count += 1;
  }
  return count;
}
