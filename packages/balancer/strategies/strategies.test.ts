import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { createStrategy } from './create.ts';
import { strategyNames, type Candidate, type Strategy } from './strategy.ts';

const replicas = (...weights: number[]): [Candidate, ...Candidate[]] =>
  weights.map((weight, at) => ({ id: `http://10.0.0.${at}:8080`, weight, inFlight: 0 })) as [Candidate, ...Candidate[]];

/** Counts how often each candidate is chosen. */
function spread(choose: () => Candidate, times: number, among: Candidate[]): number[] {
  const counts = new Map(among.map(({ id }) => [id, 0]));
  for (let at = 0; at < times; at += 1) {
    const { id } = choose();
    counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  return [...counts.values()];
}
const client = (n: number) => `192.0.${Math.floor(n / 256)}.${n % 256}`;

test.each(strategyNames)('%s chooses one of those that there are', async (name) => {
  const random = seededRandom(1);
  const strategy = createStrategy(name, random);
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 1, maxLength: 12 }),
      fc.string(),
      (weights, key) => {
        const candidates = replicas(...weights).map((each) => ({ ...each, inFlight: Math.floor(random.next() * 30) }));
        expect(candidates).toContain(strategy(candidates as [Candidate, ...Candidate[]], key));
      },
    ),
    { seed: 1, numRuns: 300 },
  );
});

describe('round robin', () => {
  test('gives three equal replicas a thousand of 3,000 requests each', () => {
    const strategy = createStrategy('round-robin', seededRandom(1));
    const three = replicas(1, 1, 1);
    expect(spread(() => strategy(three, ''), 3_000, three)).toEqual([1_000, 1_000, 1_000]);
  });

  test('spreads the turns of a heavy replica out', () => {
    const strategy = createStrategy('round-robin', seededRandom(1));
    const three = replicas(5, 1, 1);
    const turns = Array.from({ length: 7 }, () => three.indexOf(strategy(three, '')));
    expect(turns).toEqual([0, 0, 1, 0, 2, 0, 0]);
  });

  test('stays even where some requests are made again at another replica', () => {
    const strategy = createStrategy('round-robin', seededRandom(1));
    const three = replicas(1, 1, 1);
    const random = seededRandom(2);
    const choose = () => {
      const first = strategy(three, '');
      const others = three.filter((each) => each !== first) as [Candidate, ...Candidate[]];
      if (random.next() < 0.3) expect(others).toContain(strategy(others, '', true));
      return first;
    };
    expect(spread(choose, 3_000, three)).toEqual([1_000, 1_000, 1_000]);
  });

  test('gives no burst to a replica that comes back', () => {
    const strategy = createStrategy('round-robin', seededRandom(1));
    const [first, second, third] = replicas(1, 1, 1) as [Candidate, Candidate, Candidate];
    for (let at = 0; at < 100; at += 1) strategy([first, second], '');
    const all: [Candidate, ...Candidate[]] = [first, second, third];
    expect(spread(() => strategy(all, ''), 6, all)).toEqual([2, 2, 2]);
  });
});

describe('least connections', () => {
  test('takes the replica with the fewest requests in flight for its weight', () => {
    const strategy = createStrategy('least-connections', seededRandom(1));
    const [one, two, three] = replicas(1, 4, 1) as [Candidate, Candidate, Candidate];
    for (let at = 0; at < 20; at += 1)
      expect(
        strategy(
          [
            { ...one, inFlight: 3 },
            { ...two, inFlight: 7 },
            { ...three, inFlight: 2 },
          ],
          '',
        ).id,
      ).toBe(two.id);
  });

  test('of many takes the better of two, and leaves nobody out', () => {
    const strategy = createStrategy('least-connections', seededRandom(1));
    const many = replicas(...Array.from({ length: 20 }, () => 1));
    const busy = { ...many[0], inFlight: 100 };
    const counts = spread(() => strategy([busy, ...many.slice(1)], ''), 4_000, many);
    expect(counts[0]).toBe(0);
    expect(Math.min(...counts.slice(1))).toBeGreaterThan(100);
  });
});

describe('IP hash', () => {
  const chosenBy = (strategy: Strategy, among: [Candidate, ...Candidate[]]) =>
    Array.from({ length: 10_000 }, (_, n) => strategy(among, client(n)).id);

  test('keeps each client at its replica, and spreads the clients evenly', () => {
    const strategy = createStrategy('ip-hash', seededRandom(1));
    const three = replicas(1, 1, 1);
    const chosen = chosenBy(strategy, three);
    expect(chosenBy(strategy, three)).toEqual(chosen);
    for (const { id } of three) {
      const share = chosen.filter((each) => each === id).length / chosen.length;
      expect(Math.abs(share * 3 - 1)).toBeLessThan(0.15);
    }
  });

  test('where a replica leaves, moves nobody but its own clients', () => {
    const strategy = createStrategy('ip-hash', seededRandom(1));
    const [first, second, third] = replicas(1, 1, 1) as [Candidate, Candidate, Candidate];
    const before = chosenBy(strategy, [first, second, third]);
    const after = chosenBy(strategy, [first, second]);
    const moved = before.filter((id, at) => id !== after[at]);
    expect(new Set(moved)).toEqual(new Set([third.id]));
    expect(moved.length / before.length).toBeLessThan(1 / 3 + 0.05);
  });

  test('sends the clients of a replica on that has more than its share in flight', () => {
    const strategy = createStrategy('ip-hash', seededRandom(1));
    const three = replicas(1, 1, 1);
    const own = strategy(three, 'somebody');
    const busy = three.map((each) => (each.id === own.id ? { ...each, inFlight: 60 } : { ...each, inFlight: 20 }));
    expect(strategy(busy as [Candidate, ...Candidate[]], 'somebody').id).not.toBe(own.id);
  });
});
