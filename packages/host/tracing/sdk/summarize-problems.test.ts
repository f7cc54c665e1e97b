import { expect, test } from '@jest/globals';
import { summarizeProblems } from './summarize-problems.ts';

test('a problem is told at once, then once a minute with how often it came; another is told at once too', () => {
  let now = 0;
  const told: object[] = [];
  const say = summarizeProblems({ elapsed: () => now }, (problem) => void told.push(problem));
  say(JSON.stringify({ name: 'OTLPExporterError', message: 'Bad Request', stack: 'OTLPExporterError: …' }));
  for (let times = 1; times <= 3; times += 1) say(JSON.stringify({ message: 'Bad Request' }));
  say('Dropped 12 spans because maxQueueSize reached');
  say('Dropped 7 spans because maxQueueSize reached');
  now = 60_000;
  say('{"message":"Bad Request"}');
  expect(told).toEqual([
    { problem: 'Bad Request' },
    { problem: 'Dropped 12 spans because maxQueueSize reached' },
    { problem: 'Bad Request', times: 4 },
  ]);
});
