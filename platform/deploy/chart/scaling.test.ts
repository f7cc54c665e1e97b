import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { scalingValues, scalingWarnings } from './scaling.ts';

const withQueues = (length: number) => [
  { name: 'rooms', groups: [{ name: 'rooms.view' }], queues: Array.from({ length }, (_, at) => `rooms.q${at}`) },
];

test('each service is healed, and one with work has the two pods that this needs', () => {
  const health = {};
  expect(
    parse(scalingValues([...withQueues(1), { name: 'idle', groups: [], queues: [] }])).resilience.services,
  ).toEqual({
    gateway: { health },
    idle: { health },
    rooms: expect.objectContaining({ health, minReplicas: 2 }),
  });
});

test('a service gets as many signals as the operator takes, and the others are named', () => {
  const crd = JSON.parse(
    readFileSync(new URL('../../../charts/operator/crds/resilientservices.json', import.meta.url), 'utf8'),
  );
  const most: number = crd.spec.versions[0].schema.openAPIV3Schema.properties.spec.properties.signals.maxItems;
  expect(parse(scalingValues(withQueues(most))).resilience.services.rooms.signals).toHaveLength(most);
  expect(scalingWarnings(withQueues(most - 1))).toEqual([]);
  expect(scalingWarnings(withQueues(most))).toEqual([expect.stringContaining('rooms is not scaled by rooms.view,')]);
});
