import { expect, test } from '@jest/globals';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { analyze } from './analysis.ts';
import { addGrowth, NO_COUNTS, parseCounts, type Counts } from './counts.ts';

const spec = { analysisSeconds: 60, minSamples: 100, port: 9090 };
function judge(canary: Partial<Counts>, stable: Partial<Counts>, readyForMs = 60_000) {
  const counts = { canary: { ...NO_COUNTS, ...canary }, stable: { ...NO_COUNTS, ...stable } };
  return analyze({ counts, recent: counts, readyForMs }, spec);
}
const requests = (failedRequests: number, of: number) => ({ requests: of, failedRequests });
/** Builds 200 requests, of which `slow` take 0.3 s and the others 30 ms. */
const timed = (slow: number) => ({
  requests: 200,
  within: new Map([0.02, 0.05, 0.1, 0.2, 0.5, Infinity].map((le) => [le, le < 0.05 ? 0 : le < 0.5 ? 200 - slow : 200])),
});

test.each([
  ['no failure', requests(0, 100), requests(0, 100), 'Successful'],
  ['too little work', requests(0, 99), requests(0, 100), 'Inconclusive'],
  ['eight failures beside none', requests(8, 200), requests(0, 200), 'Failed'],
  ['seven failures beside none', requests(7, 200), requests(0, 200), 'Inconclusive'],
  ['four failures beside three pods without any', requests(4, 200), requests(0, 600), 'Failed'],
  ['one failure in a thousand', requests(1, 1_000), requests(0, 1_000), 'Successful'],
  ['an outage that hits both', requests(90, 200), requests(80, 200), 'Successful'],
  ['a million requests, slightly worse', requests(15_000, 1e6), requests(10_000, 1e6), 'Successful'],
  ['a million requests, much worse', requests(30_000, 1e6), requests(10_000, 1e6), 'Failed'],
  ['failures without anything to compare', requests(50, 200), {}, 'Inconclusive'],
  ['one parked event', { events: 500, parked: 1 }, { events: 500 }, 'Failed'],
  ['events that both park', { events: 500, parked: 3 }, { events: 500, parked: 2 }, 'Successful'],
  ['one command given up', { commands: 500, deadLetters: 1 }, { commands: 500 }, 'Failed'],
  ['commands that fail', { commands: 200, failedCommands: 10 }, { commands: 200 }, 'Failed'],
  ['events that are read again and again', { events: 200, failedEvents: 20 }, { events: 200 }, 'Failed'],
  ['a consumer that hangs', { requests: 500, partitions: 2 }, { events: 500 }, 'Inconclusive'],
  ['a consumer without partitions', { requests: 500 }, { events: 500 }, 'Successful'],
  ['slow requests', timed(60), timed(2), 'Failed'],
  ['a few slow requests', timed(15), timed(2), 'Successful'],
])('%s', (_, canary, stable, phase) => {
  expect(judge(canary, stable).phase).toBe(phase);
});

test('failures abort at once, and latency and success wait for the end of the analysis', () => {
  expect(judge(requests(20, 40), requests(0, 40), 0)).toEqual({
    phase: 'Failed',
    because: '20 of 40 requests failed in it, and 0 of 40 in the stable pods',
  });
  expect(judge(timed(60), timed(2), 59_999)).toEqual({ phase: 'Running' });
});

test.each([
  [0.01, 0.01, 0, 10],
  [0.2, 0.2, 0, 10],
  [0.05, 0, 990, 1_000],
])('a canary that fails %d beside %d is aborted in %d to %d of 1,000 analyses', (ours, theirs, least, most) => {
  const random = seededRandom(1);
  const draw = (share: number) => Array.from({ length: 10 }, () => random.next()).filter((each) => each < share).length;
  const isAborted = () => {
    let [canary, stable] = [0, 0];
    for (let look = 1; look <= 30; look += 1) {
      [canary, stable] = [canary + draw(ours), stable + draw(theirs) + draw(theirs)];
      if (judge(requests(canary, 10 * look), requests(stable, 20 * look), 2_000 * look).phase === 'Failed') return true;
    }
    return false;
  };
  const aborted = Array.from({ length: 1_000 }, isAborted).filter(Boolean).length;
  expect(aborted).toBeGreaterThanOrEqual(least);
  expect(aborted).toBeLessThanOrEqual(most);
});

test('counts are summed over labels, and a restart takes nothing away', () => {
  const counts = parseCounts(`
http_requests_total{route="/a",status="200"} 7
http_requests_total{route="/b/{id}",status="503"} 2
http_request_duration_seconds_bucket{le="0.1",route="/a"} 4
http_request_duration_seconds_bucket{route="/b/{id}",le="0.1"} 1
http_request_duration_seconds_bucket{le="+Inf",route="/a"} 9
parked_total{group="g",code="handler-failed"} 1
parked_total{group="g",code="waits-behind"} 5
`);
  const within = new Map([
    [0.1, 5],
    [Infinity, 9],
  ]);
  expect(counts).toEqual({ ...NO_COUNTS, requests: 9, failedRequests: 2, parked: 1, within });
  expect(addGrowth(counts, counts, NO_COUNTS)).toEqual(counts);
});
