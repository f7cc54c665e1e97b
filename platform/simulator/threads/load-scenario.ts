import { describeFault, DescribedFault } from '@tradewind/run/loader/faults/describe-fault.ts';
import type { LoadOptions } from '@tradewind/run/loader/load-system.ts';
import type { Scenario } from '@tradewind/simulation/scenario.ts';
import type { SimulatedSystem } from '@tradewind/simulation/simulated-system.ts';
import { acceptOldVersion, withNewPaths, type OldVersion } from '../old-version.ts';
import type { Release, ScenarioChoice } from './messages.ts';

export interface LoadedScenario {
  name: string;
  scenario: Scenario;
  system?: SimulatedSystem;
  old?: OldVersion;
}

/**
 * Loads a scenario and its modules lazily, so that a thread can run its preload first.
 * @throws Error in one line, with file and line where they are known.
 */
export async function loadScenario(choice: ScenarioChoice, file: string, release?: Release): Promise<LoadedScenario> {
  if (typeof choice === 'object') {
    const { scenario } = (await import(choice.url)) as { scenario: Scenario };
    return { name: choice.name, scenario };
  }
  const name = choice;
  if (release) {
    const { releaseScenario } = await import('@tradewind/simulation/releases/scenario.ts');
    const { old, ...rules } = release;
    const versions = await loadVersions(file, old);
    return { name, old, system: { ...versions.old, versions }, scenario: releaseScenario(versions, rules) };
  }
  const { platformScenario, restoresScenario } = await import('@tradewind/simulation/run-simulation.ts');
  const { system } = await loadSimulated(file);
  return { name, system, scenario: name === 'restores' ? restoresScenario(system) : platformScenario(system) };
}

/** Loads both versions of a release. @throws as `loadScenario` */
export async function loadVersions(
  file: string,
  old: OldVersion,
  options = { withStandIns: true },
): Promise<Record<'old' | 'new', SimulatedSystem>> {
  acceptOldVersion(old);
  const { declared: newer, system: next } = await loadSimulated(file, options);
  const before = await loadSimulated(old.file, { ...options, newer }).catch((cause: unknown) => {
    throw new DescribedFault(new Error(`the old version: ${withNewPaths(describeFault(cause), old)}`));
  });
  return { old: before.system, new: next };
}

async function loadSimulated(file: string, options: LoadOptions = { withStandIns: true }) {
  const { loadSystemFile } = await import('@tradewind/run/loader/load-system.ts');
  const { withWorkload } = await import('@tradewind/simulation/system/load.ts');
  const declared = await loadSystemFile(file, { ...options, withoutPrograms: true });
  const system = await withWorkload(declared).catch((cause: unknown) => {
    throw new DescribedFault(cause);
  });
  return { declared, system };
}
