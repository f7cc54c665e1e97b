import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../test/harness/virtual-clock.ts';
import type { Pod } from '../kubernetes/objects.ts';
import { sumMetric } from './pod-metrics.ts';
import { RequestsSignal } from './requests-signal.ts';

const page = (count: number) => `# TYPE http_requests_in_flight gauge
http_requests_in_flight{service="shop",note="a } 7"} ${count}
http_requests_in_flight{service="other"} 1
http_requests_in_flight_total 99
`;
const pod = (name: string, ready: boolean) =>
  ({ metadata: { name }, status: { conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] } }) as Pod;

/** Reads the signal for pods with these numbers of in-flight requests. A pod with `undefined` does not answer. */
async function read(counts: Record<string, number | undefined>, unready: string[] = []) {
  const readMetrics = ({ metadata: { name } }: Pod) => {
    const count = counts[name];
    return count === undefined ? Promise.reject(new Error(`${name} is silent`)) : Promise.resolve(page(count));
  };
  const signal = new RequestsSignal({ perReplica: 10 }, readMetrics, new VirtualClock());
  const names = Object.keys(counts);
  const pods = names.map((name) => pod(name, !unready.includes(name)));
  const reading = await signal.read({ pods, ready: names.length - unready.length, set: names.length });
  return reading.state === 'read' ? [reading.value, reading.replicas] : reading.problem;
}

test('requests are added up over labels and pods', async () => {
  expect(sumMetric(page(4), 'http_requests_in_flight')).toBe(5);
  expect(sumMetric(page(4), 'http_requests')).toBeUndefined();
  expect(await read({ one: 19, two: 4 })).toEqual([25, 3]);
});

test('a ready pod that does not answer leaves them unknown; one that is not ready counts as busy, but asks for no other', async () => {
  expect(await read({ one: 4, two: undefined })).toBe('two is silent');
  expect(await read({ one: 4, two: undefined, three: 4 }, ['two'])).toEqual([10, 2]);
  expect(await read({ one: 49, two: undefined }, ['two'])).toEqual([50, 5]);
});
