import { expect, test } from '@jest/globals';
import type { Workload } from '../workloads.ts';
import { planRollout, type RolloutFacts } from './plan.ts';
import { choosePlatform } from './platform.ts';

const KINDS = { gateway: 'gateway', rooms: 'service', bookings: 'service', console: 'tool', ledger: 'job' } as const;

function workloadsWith(repositoryOf: (name: string) => string): Workload[] {
  const imageOf = (name: string) => ({ repository: repositoryOf(name), dockerfile: 'Dockerfile' });
  return Object.entries(KINDS).map(([name, kind]) => ({ name, kind, image: imageOf(name) }));
}

/** Deploys everything as `first`, and then again as `second`. */
function deployTwice(workloads: Workload[], changed: string[], more: Partial<RolloutFacts> = {}) {
  const digests = (those: string[]) =>
    new Map(workloads.map(({ name }) => [name, those.includes(name) ? 'new' : 'old']));
  const first = planRollout({ workloads, digests: digests([]), released: {}, registry: '', tag: 'first' });
  const facts = { workloads, digests: digests(changed), released: first.pins, registry: '', tag: 'second' };
  const { builds, rolled, pins } = planRollout({ ...facts, ...more });
  const renewed = Object.keys(pins).filter((name) => pins[name]?.image?.tag !== 'first');
  return { builds: builds.map(({ repository }) => repository), rolled, renewed };
}

const shared = workloadsWith(() => 'hotel');

test('without a change, nothing is built and every workload keeps its image', () => {
  expect(deployTwice(shared, [])).toEqual({ builds: [], rolled: [], renewed: [] });
});

test('a change in one service builds one image and rolls that service; the Jobs take the image too', () => {
  expect(deployTwice(shared, ['rooms'])).toEqual({
    builds: ['hotel'],
    rolled: ['rooms'],
    renewed: ['rooms', 'ledger'],
  });
});

test('with an image for each service, no other is built for the Jobs', () => {
  const own = workloadsWith((name) => (name === 'ledger' ? 'console' : name));
  expect(deployTwice(own, ['rooms'])).toEqual({ builds: ['rooms'], rolled: ['rooms'], renewed: ['rooms'] });
});

test('another registry has none of the images', () => {
  expect(deployTwice(shared, [], { registry: 'registry.example.org/' }).renewed).toEqual(Object.keys(KINDS));
});

test.each([
  [['arm64', 'arm64'], { platform: 'linux/arm64' }],
  [['arm64', 'amd64'], { doubt: expect.stringContaining('--platform linux/amd64,linux/arm64') }],
  [[], { doubt: expect.stringContaining('No node can be listed') }],
])('the platform for nodes of %j', (architectures, chosen) => {
  expect(choosePlatform(architectures)).toEqual(chosen);
});
