import type { ScenarioChoice } from '@tradewind/simulator/threads/messages.ts';

/** The scenarios of `make simulate`, by name. */
export const scenarios = {
  platform: 'platform',
  calls: { name: 'calls', url: new URL('../../simulated-calls/run-calls.ts', import.meta.url).href },
  restores: 'restores',
} satisfies Record<string, ScenarioChoice>;

export type ScenarioName = keyof typeof scenarios;

export const scenarioNames = Object.keys(scenarios) as ScenarioName[];
