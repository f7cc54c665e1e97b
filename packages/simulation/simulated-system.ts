import { createRouter } from '@tradewind/chassis/http/router.ts';
import { defaultsOf, type SettingValues } from '@tradewind/core/services/runtime/service-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { manifestOf } from '@tradewind/core/systems/runtime/manifest.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import type { Workload } from '@tradewind/core/systems/workload.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { z } from 'zod';
import { PROGRAM_SECRET } from './client/outsiders.ts';
import type { Driver } from './driver.ts';
import { faultTargetsOf } from './plan/targets.ts';
import type { PreparedSystem } from './runtime/simulation.ts';
import { workloadFromRoutes } from './workload/from-routes.ts';
import { driverOf } from './workload/visits.ts';

export interface SimulatedSystem extends PreparedSystem {
  driver: Driver;
}

/**
 * Prepares a system for simulation.
 * @param given its workload or driver; undefined to generate requests from the routes' schemas.
 * @throws CodedError `declaration-invalid`
 */
export function toSimulated(system: System, given: Workload | Driver | undefined): SimulatedSystem {
  const manifest = manifestOf(system);
  const driver = given?.kind === 'driver' ? given : driverOf(given ?? workloadFromRoutes(system));
  const settings = readSettings(system, driver.settings ?? {});
  const findRoute = createRouter(manifest.routes);
  const warnings = [...(system.warnings ?? []), ...((given?.kind === 'workload' && given.warnings) || [])];
  const targets = faultTargetsOf(system, manifest);
  return { ...system, warnings, manifest, findRoute, targets, driver, settings };
}

function readSettings({ services }: System, given: Record<string, string>): Map<string, SettingValues> {
  const secretOf = ({ remote }: DeclaredService) => remote && { [remote.program.secretVariable]: PROGRAM_SECRET };
  const values = new Map<string, SettingValues>(
    services.map((each) => [each.name, { ...defaultsOf(each), ...secretOf(each) }]),
  );
  for (const [name, text] of Object.entries(given)) {
    const schemas = services.flatMap((each) =>
      each.settings[name] ? [[each.name, each.settings[name]] as const] : [],
    );
    if (schemas.length === 0) refuseDeclaration(`the workload sets ${name}, which is a setting of no service`);
    for (const [service, schema] of schemas) {
      const { data, error } = z.safeParse(schema, text);
      if (error) refuseDeclaration(`the workload's ${name} does not fit: ${error.issues[0]?.message}`);
      values.set(service, { ...values.get(service), [name]: data });
    }
  }
  return values;
}
