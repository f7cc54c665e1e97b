import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { Registry } from 'prom-client';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { waitUntil } from '../../test/harness/wait-until.ts';
import { ApiServer } from '../kubernetes/api-server.ts';
import type { ContainerStatus, Pod } from '../kubernetes/objects.ts';
import { CrashLoops } from './crash-loops.ts';

let server: SmallApiServer;
let api: ApiServer;
let loops: CrashLoops;
let log: string;
beforeEach(async () => {
  server = new SmallApiServer();
  api = new ApiServer({ url: await server.start(), clock, metrics: new Registry() });
  server.fault = (_, response) => {
    response.end(log);
    return true;
  };
  loops = new CrashLoops({ api, wake: () => undefined });
});
afterEach(async () => {
  await api.close();
  server.stop();
});

const pod = (status: Partial<ContainerStatus>) =>
  ({
    metadata: { name: 'web-1', uid: '1', namespace: 'shop' },
    status: { containerStatuses: [{ name: 'web', ready: false, restartCount: 3, ...status }] },
  }) as Pod;
const waits = { state: { waiting: { reason: 'CrashLoopBackOff' } } };
const read = async (status: Partial<ContainerStatus>) => {
  await waitUntil('the log', () => Boolean(loops.observe([pod(status)])[0]?.log), { everyMs: 5 });
  return loops.observe([pod(status)])[0]!;
};

test('the last lines of the log are read, once a crash, as text and no more', async () => {
  log = `${'early\n'.repeat(9)}${'x'.repeat(9_000)}\n\u001b[31mred\u001b[0m \u0007bell\n\u202ebackwards\nlast but one\nlast\n`;
  expect(await read(waits)).toEqual({
    pod: 'web-1',
    container: 'web',
    restarts: 3,
    log: `${'early\n'.repeat(7)}${'x'.repeat(200)}\nred  bell\n backwards\nlast but one\nlast`,
  });
  expect(server.requests).toHaveLength(1);
  log = 'another';
  expect(await read({ ...waits, restartCount: 4 })).toMatchObject({ restarts: 4, log: 'another' });
});

test('a container that runs between two crashes still counts, until it is ready', async () => {
  log = 'any';
  const runs = { state: { running: {} } };
  expect(loops.observe([pod(runs)])).toEqual([]);
  await read(waits);
  expect(loops.observe([pod({ ...runs, restartCount: 4 })])).toMatchObject([{ restarts: 3 }]);
  expect(loops.observe([pod({ ...runs, restartCount: 4, ready: true })])).toEqual([]);
});
