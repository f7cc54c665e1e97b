import { findFreePorts } from '@tradewind/run/os/ports.ts';
import type { Bed } from '../../../test/bed/bed.ts';
import { Project } from '../../../test/bed/project.ts';
import { ServingProcess } from '../../../test/bed/serving-process.ts';

/** The processes of a peer's shop, in the order of their starts. */
export const ROLES = ['customers', 'inventory', 'payments', 'notifications', 'history', 'orders', 'gateway'] as const;
export type Role = (typeof ROLES)[number];

/** What each process of a peer is told, in the variable `SHOP_PEER`. */
export type PeerSettings<Own> = Own & { role: Role; ports: Record<Role, number> };

/** Starts a process for each role, with the same command. */
export async function startRoles<Own>(bed: Bed, command: [string, ...string[]], settingsOf: (role: Role) => Own) {
  const free = await findFreePorts(ROLES.length);
  const ports = Object.fromEntries(ROLES.map((role, at) => [role, free[at]])) as Record<Role, number>;
  const pids: number[] = [];
  for (const role of ROLES) {
    const env = { SHOP_PEER: JSON.stringify({ ...settingsOf(role), role, ports } satisfies PeerSettings<Own>) };
    const serving = new ServingProcess(ports[role], () => new Project(bed, role, { env }).launch(...command));
    await serving.start();
    pids.push(serving.pid);
  }
  return { origin: `http://127.0.0.1:${ports.gateway}`, pids };
}
