import { expect, test } from '@jest/globals';
import { seededRandom } from '../random/seeded.ts';
import { readTraceContext } from './trace-context.ts';

const TRACE = '0af7651916cd43dd8448eb211c80319c';
const IDS = `${TRACE}-b7ad6b7169203331`;
const read = (traceparent: string, tracestate?: string) =>
  readTraceContext({ traceparent, ...(tracestate !== undefined && { tracestate }) }, seededRandom(1));

test.each([
  [`00-${IDS}-01`, `00-${IDS}-01`],
  [`00-${IDS}-00`, `00-${IDS}-00`],
  [`00-${IDS}-03`, `00-${IDS}-03`],
  [`00-${IDS}-02`, `00-${IDS}-02`],
  [`00-${IDS}-09`, `00-${IDS}-01`],
  [`00-${IDS}-ff`, `00-${IDS}-03`],
  [`01-${IDS}-01`, `00-${IDS}-01`],
  [`cc-${IDS}-fe`, `00-${IDS}-00`],
  [`cc-${IDS}-03-what-comes`, `00-${IDS}-01`],
])('the traceparent %s continues its trace', (traceparent, goesOn) => {
  expect(read(traceparent, 'congo=t61')).toMatchObject({ traceparent: goesOn, tracestate: 'congo=t61' });
});

test.each([
  '',
  `00-${IDS}-01-more`,
  `00-${IDS}-01, 00-${IDS}-01`,
  `ff-${IDS}-01`,
  `00-${IDS}-1`,
  `00-${IDS}-0B`,
  `01-${IDS}-01-more, 01-${IDS}-01`,
  `01-${IDS}-01more`,
  `00-${IDS.toUpperCase()}-01`,
  `00-${'0'.repeat(32)}-b7ad6b7169203331-01`,
  `00-${TRACE}-${'0'.repeat(16)}-01`,
])('the traceparent "%s" is dropped, and so is its tracestate', (traceparent) => {
  expect(read(traceparent, 'congo=t61')).toEqual({ requestId: expect.any(String) });
});

const members = (count: number) => Array.from({ length: count }, (_, at) => `v${at}=1`).join(',');

test.each(['rojo=00f067aa0ba902b7,congo=t61rcWkgMzE', 'a@b=1 , , c/d*_-= x!', members(32)])(
  'the tracestate "%s" is forwarded unchanged',
  (tracestate) => {
    expect(read(`00-${IDS}-01`, tracestate).tracestate).toBe(tracestate);
  },
);

test.each(['', ' , ', 'Congo=1', 'a=b=c', 'a', '=1', 'a=', `a=${'x'.repeat(257)}`, members(33)])(
  'the malformed tracestate "%s" is dropped, and the trace continues',
  (tracestate) => {
    expect(read(`00-${IDS}-01`, tracestate)).toEqual({ requestId: expect.any(String), traceparent: `00-${IDS}-01` });
  },
);

test('of a key that a tracestate has twice, the newest value stays', () => {
  expect(read(`00-${IDS}-01`, 'congo=new, rojo=1, congo=old').tracestate).toBe('congo=new,rojo=1');
});
