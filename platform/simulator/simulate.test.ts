import path from 'node:path';
import { expect, test } from '@jest/globals';
import { createProgress } from '@tradewind/client/progress.ts';
import { simulateSeeds } from './simulate.ts';

const file = path.resolve(import.meta.dirname, '../../test/systems/postroom/astray.ts');

test('a breach is named on a line that stays, before its shrinking is shown', async () => {
  let screen = '';
  const progress = createProgress({ write: (text) => (screen += text) });
  await simulateSeeds({ from: 1, count: 1 }, { file, scenarios: ['platform'], threads: 1, progress });
  const [beforeShrinking] = screen.split('shrinking seed 1');
  expect(screen).toContain('shrinking seed 1');
  expect(beforeShrinking).toMatch(/seed 1 has a breach of "each webhook that a simulated port sends is .*": .+\n/);
}, 120_000);
