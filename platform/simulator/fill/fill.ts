import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import type { Visitor } from '@tradewind/core/systems/workload.ts';
import { describeFault } from '@tradewind/run/loader/faults/describe-fault.ts';
import { playedTenants } from '@tradewind/simulation/checks/tenants.ts';
import { loadWorkload } from '@tradewind/simulation/system/load.ts';
import { workloadFromRoutes } from '@tradewind/simulation/workload/from-routes.ts';
import { describeRefusal } from '@tradewind/simulation/workload/requests.ts';
import type { PlayedWorkload } from '@tradewind/simulation/workload/visits.ts';
import { createVisitor, NeedsSimulation, type Gateway } from './visitor.ts';

const SET_UP = 'set-up';
const VISITS_AT_ONCE = 4;

export interface Filled {
  requests: number;
  /** How many of the requests got a status of 400 or more. */
  refused: number;
  /** The reason of each visit that has ended at something that only a simulation can do, by its id. */
  shortened: Record<string, string>;
  /** The error of each visit that has thrown, by its id. */
  failed: Record<string, string>;
}

/**
 * Plays a system's workload on its running gateway: the set-up, and then its visits in turn. A failed set-up ends the play.
 * @throws Error in one line if the system has no workload that can be played.
 */
export async function fill(system: LoadedSystem, gateway: Gateway, count: number): Promise<Filled> {
  const workload = await findWorkload(system);
  const filled: Filled = { requests: 0, refused: 0, shortened: {}, failed: {} };
  const play = async (id: string, tenant: string | undefined, visit?: (visitor: Visitor) => Promise<unknown>) => {
    const visitor = createVisitor(gateway, { id, tenant }, ({ method, path }, answer) => {
      filled.requests += 1;
      if (answer.status < 400) return;
      filled.refused += 1;
      const isFatal = answer.status >= 500 || (id === SET_UP && !workload.isGuessed);
      if (isFatal) throw new Error(describeRefusal(method, path, answer));
    });
    try {
      await visit?.(visitor);
    } catch (error) {
      if (error instanceof NeedsSimulation) filled.shortened[id] = error.message;
      else filled.failed[id] = describeFault(error);
    }
  };
  const tenants = playedTenants(system.tenants);
  for (const tenant of tenants) await play(SET_UP, tenant, async (visitor) => workload.setUp?.(visitor));
  if (SET_UP in filled.failed) return filled;
  const visits = Object.entries(workload.visits);
  const waiting = Array.from({ length: count }).keys();
  const playWaiting = async () => {
    for (const at of waiting) {
      const [name, visit] = visits[at % visits.length] ?? [];
      await play(`${name}-${at + 1}`, tenants[Math.floor(at / visits.length) % tenants.length], visit);
    }
  };
  await Promise.all(Array.from({ length: VISITS_AT_ONCE }, playWaiting));
  return filled;
}

async function findWorkload(system: LoadedSystem): Promise<PlayedWorkload> {
  const declared = await loadWorkload(system);
  if (declared?.kind === 'driver')
    throw new Error(`${system.name} has a driver in place of a workload, and only a simulation can play that`);
  return declared ?? workloadFromRoutes(system);
}
