import path from 'node:path';
import { expect, test } from '@jest/globals';
import { createPlan } from '@tradewind/simulation/plan/plan.ts';
import { runSimulation } from '@tradewind/simulation/run-simulation.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import { loadScenario } from '@tradewind/simulator/threads/load-scenario.ts';
import { recordOf } from '@tradewind/upkeep/evolution/record.ts';
import { judgeStore } from '@tradewind/upkeep/evolution/stored/judge.ts';
import { startOf } from '@tradewind/upkeep/evolution/stored/orphan.ts';

const ROOT = path.resolve(import.meta.dirname, '../../..');

// Together these systems have each kind of part. A release that changes something else must find nothing in their data.
test.each([
  'examples/tickets',
  'services/shop',
  ...['club', 'clinic', 'depot', 'till'].map((each) => `test/systems/${each}`),
])(
  'the start of a changed release warns of nothing that %s has stored',
  async (folder) => {
    const system = (await loadScenario('platform', path.join(ROOT, folder, 'system.ts'))).system!;
    let simulation!: Simulation;
    const begin: typeof system.driver.begin = (begun, clients) => system.driver.begin((simulation = begun), clients);
    await runSimulation({ ...createPlan(1, system), faults: [] }, { ...system, driver: { ...system.driver, begin } });
    const warnings = system.services.flatMap((declared) => {
      const { events: stored } = simulation.durable.of(declared.name).store;
      const events = stored.map(({ event }) => ({
        ...event,
        stream: event.subject,
        version: event.streamversion ?? 0,
      }));
      const current = recordOf(declared);
      const evidence = { declared, current, events, openSagas: events.filter(startOf), hasRun: false };
      return [undefined, current].flatMap((last) =>
        [true, false].flatMap((isComplete) => judgeStore({ ...evidence, last, isComplete }).map(({ text }) => text)),
      );
    });
    expect([...new Set(warnings)]).toEqual([]);
  },
  60_000,
);
