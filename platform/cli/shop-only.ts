import type { Command } from 'commander';
import { foreignSystemOf } from './system-file.ts';
import type { PlatformTarget } from './target.ts';
import { UserError, type CommandContext } from './terminal.ts';

const OWN_ROUTES = 'call its own routes';

/** The commands that know the shop's routes, each with what serves in its place on another system. */
const INSTEAD: Record<string, string> = {
  orders: OWN_ROUTES,
  customers: OWN_ROUTES,
  products: OWN_ROUTES,
  sagas: 'use GET /sagas/NAME/{id}',
  parked: 'use GET /parked/GROUP',
  projections: 'use /views/SERVICE.VIEW/rebuild',
};

/** @throws UserError if the command is one of the shop's, and the platform runs another system. */
export function refuseIfShopOnly(command: Command, place: PlatformTarget, context: CommandContext): void {
  if (place.type !== 'folder' || foreignSystemOf(place, context) === undefined) return;
  let group = command;
  while (group.parent?.parent) group = group.parent;
  const instead = INSTEAD[group.name()];
  if (instead === undefined) return;
  const { systemName = 'another system', gateway } = place.platform;
  throw new UserError(
    `\`${group.name()}\` is a command of the shop, and this platform runs ${systemName}: ${instead} (see ${gateway}/docs)`,
  );
}
