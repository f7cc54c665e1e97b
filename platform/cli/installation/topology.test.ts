import { tmpdir } from 'node:os';
import { expect, test } from '@jest/globals';
import { topologyOf } from './topology.ts';

const DATABASE_URL = 'postgres://app@db.example/app';

test.each([
  ['a data folder is named', { data: tmpdir() }, { DATABASE_URL }, 'embedded'],
  ['the flag chooses', { topology: 'database' }, { DATABASE_URL, DATA: tmpdir() }, 'database'],
  ['TOPOLOGY chooses', {}, { DATABASE_URL, DATA: tmpdir(), TOPOLOGY: 'embedded' }, 'embedded'],
  ['TOPOLOGY names a cluster', {}, { DATABASE_URL, TOPOLOGY: 'kubernetes' }, 'kubernetes'],
  ['a pod has no broker', { topology: 'environment' }, { DATABASE_URL }, 'database'],
  ['a pod has a broker', { topology: 'environment' }, { DATABASE_URL, KAFKA_BROKERS: 'kafka:9092' }, 'environment'],
])('with DATABASE_URL, where %s, the topology is right', (_, options, env, topology) => {
  expect(topologyOf(options, env)).toBe(topology);
});

test.each([
  [{}, { DATABASE_URL, DATA: tmpdir() }, /^both DATABASE_URL and the data folder .* could be meant/],
  [{ namespace: 'production' }, {}, /^--namespace is for a cluster/],
  [{ context: 'production' }, { DATABASE_URL }, /^--context is for a cluster/],
  [{ data: 'trial' }, { TOPOLOGY: 'kubernetes' }, /^--data names a data folder, but TOPOLOGY is kubernetes/],
])('%j with %j could mean two platforms, and is refused', (options, env, says) => {
  expect(() => topologyOf(options, env)).toThrow(says);
});
