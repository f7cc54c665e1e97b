import { findOutlastedOutage, type OutlastedOutage } from '@tradewind/core/sagas/outages.ts';
import { outlineOf } from '@tradewind/core/systems/runtime/outline.ts';
import type { PreparedSystem } from '../runtime/simulation.ts';

/**
 * Lists how long an outage each saga outlasts, in the new version if there are two. `STEP_TIMEOUT_MS` is that of the
 * workload or its default, and not the one that a seed draws.
 */
export function listOutages(given: PreparedSystem): OutlastedOutage[] {
  const system = given.versions?.new ?? given;
  return outlineOf(system, system.manifest).sagas.map((saga) => {
    const stepTimeoutMs = system.settings.get(saga.service)?.['STEP_TIMEOUT_MS'] as number | undefined;
    return findOutlastedOutage(saga, stepTimeoutMs);
  });
}
