import { expect, test } from '@jest/globals';
import { ask, contract, service, z } from 'tradewind';

const shows = contract('shows', {
  events: { Planned: z.object({}) },
  questions: { Price: { question: z.object({}), answer: z.int() } },
});
const desk = contract('desk');

test('a declared part is data, with no code that runs it', () => {
  const [asking] = service(desk, [ask(shows.Price)]).parts;
  expect(asking).toMatchObject({ kind: 'ask', asked: shows.Price });
  expect(asking).not.toHaveProperty('create');
});

test('something else that has a kind is no part, for the compiler and for the start', () => {
  const refusal = 'desk lists something that is not a part of a service';
  // @ts-expect-error A question is asked with `ask`.
  expect(() => service(desk, [shows.Price])).toThrow(refusal);
  // @ts-expect-error An event is no part.
  expect(() => service(desk, [shows.Planned])).toThrow(refusal);
});
