import { programsOf } from '@tradewind/core/programs/program.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { toVariable } from '@tradewind/messages/names.ts';

/** Says how a command can reach one of the system's own databases, for which it has no credentials. */
export function describeUnreached(database: string): string {
  return `there are no credentials for the database ${database}, which is no longer declared: drop it, or use --topology environment with ${toVariable(database, 'DATABASE_URL')}`;
}

/**
 * Names the places outside of a system's own databases that may have its data.
 * @param found the services whose databases were read, and the `doubtful` of `findUndeclared`
 */
export function listOutOfReach(system: System, found: { services: string[]; doubtful: string[] }): string[] {
  const external = (system.external ?? []).filter(({ service }) => !found.services.includes(service));
  return [
    ...programsOf(system).map(
      ({ name, caller }) => `what the ${caller === 'gateway' ? 'upstream' : 'program'} ${name} keeps`,
    ),
    ...external.map(({ service }) => `the service ${service}, which another release runs`),
    ...found.doubtful.map(
      (name) => `the ${name.includes('.') ? 'table' : 'database'} ${name}, if it has data of this system`,
    ),
  ];
}
