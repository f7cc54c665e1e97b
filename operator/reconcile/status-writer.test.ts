import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Registry } from 'prom-client';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import { ApiServer } from '../kubernetes/api-server.ts';
import type { ResilientService } from '../resource/resilient-service.ts';
import { describeStatus, StatusWriter, type StatusPart } from './status-writer.ts';

const clock = new VirtualClock();
let server: SmallApiServer;
let api: ApiServer;
let status: StatusWriter;
beforeEach(async () => {
  server = new SmallApiServer();
  api = new ApiServer({ url: await server.start(), clock, metrics: new Registry() });
  status = new StatusWriter({ api, clock, condition: 'Ready' });
});
afterEach(async () => {
  await api.close();
  server.stop();
});

const service: ResilientService = {
  metadata: {
    name: 'any',
    namespace: 'shop',
    uid: '1',
    resourceVersion: '1',
    generation: 1,
    creationTimestamp: new Date('2026-01-01T00:00:00Z'),
  },
  spec: { deployment: 'any', minReplicas: 1, maxReplicas: 4, scaleDownAfterSeconds: 60, signals: [] },
};
const part = (value: number, desiredReplicas = 1): StatusPart => ({
  desiredReplicas,
  signals: [{ name: 'lag', value }],
  condition: { status: 'True', reason: 'FollowsSignals', message: 'any' },
});

test('new figures alone wait some seconds, another size does not', async () => {
  const timesWritten = async (next: StatusPart | undefined, afterMs: number) => {
    await clock.sleep(afterMs);
    await status.write(service, next);
    return server.requests.length;
  };
  expect(await timesWritten(undefined, 0)).toBe(0);
  expect(await timesWritten(part(5), 100)).toBe(1);
  expect(await timesWritten(part(5), 10_000)).toBe(1);
  expect(await timesWritten(part(6), 10_000)).toBe(2);
  expect(await timesWritten(part(7), 100)).toBe(2);
  expect(await timesWritten(part(7, 2), 100)).toBe(3);
  expect(await timesWritten(undefined, 100)).toBe(4);
  expect(await timesWritten(undefined, 10_000)).toBe(4);
});

test('what the resource says already is not written again by another operator', async () => {
  const known = describeStatus(service, {
    type: 'Ready',
    part: part(5),
    before: undefined,
    now: '2026-01-01T00:00:01Z',
  });
  const other = { type: 'Healthy', status: 'True', reason: 'any', message: 'any', lastTransitionTime: '' } as const;
  const resource = { ...service, status: { ...known, conditions: [other, ...(known.conditions ?? [])] } };
  await status.write(resource, part(5));
  expect(server.requests).toEqual([]);
  await status.write(resource, part(5, 2));
  expect(server.requests).toEqual(['PATCH status']);
});
