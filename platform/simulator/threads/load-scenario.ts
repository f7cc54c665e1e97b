import { DescribedFault } from '@tradewind/access/faults/describe-fault.ts';
import type { Scenario, ScenarioName } from '@tradewind/simulation/scenario.ts';
import type { SimulatedSystem } from '@tradewind/simulation/simulated-system.ts';

export interface LoadedScenario {
  name: ScenarioName;
  scenario: Scenario;
  system?: SimulatedSystem;
}

/**
 * Loads a scenario and its modules lazily, so that a thread can patch the sources first.
 * @throws Error in one line, with file and line where they are known.
 */
export async function loadScenario(name: ScenarioName, file: string): Promise<LoadedScenario> {
  if (name === 'calls')
    return { name, scenario: (await import('@tradewind/simulation/calls/run-calls.ts')).callsScenario };
  const { loadSystemFile } = await import('@tradewind/access/load-system.ts');
  const { withWorkload } = await import('@tradewind/simulation/system/load.ts');
  const { platformScenario, restoresScenario } = await import('@tradewind/simulation/run-simulation.ts');
  const system = await withWorkload(await loadSystemFile(file)).catch((cause: unknown) => {
    throw new DescribedFault(cause);
  });
  return { name, system, scenario: name === 'restores' ? restoresScenario(system) : platformScenario(system) };
}
