import path from 'node:path';
import { expect, test } from '@jest/globals';
import { loadSystem } from '@tradewind/core/systems/load.ts';
import { platformScenario, restoresScenario } from '@tradewind/simulation/run-simulation.ts';
import { withWorkload } from '@tradewind/simulation/system/load.ts';

const load = () => loadSystem(path.join(import.meta.dirname, '../../../test/systems/lockers/system.ts'));

test.each([platformScenario, restoresScenario])(
  '%p plays expiry without a breach',
  async (create) => {
    const scenario = create(await withWorkload(await load()));
    let expired = 0;
    // In the last seed, a restore brings back a receipt of a command that never ran, and the recovery deletes its saga again.
    for (const seed of [1, 2, 3, 134]) {
      const { breaches, counts } = await scenario.run(scenario.createPlan(seed));
      expect(breaches).toEqual([]);
      expired += counts['expired sagas and aggregates'] ?? 0;
    }
    expect(expired).toBeGreaterThan(0);
  },
  120_000,
);
