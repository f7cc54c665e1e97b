import type { Clock } from '@tradewind/chassis/clock.ts';
import type { ServicePorts } from '@tradewind/core/services/runtime/service-ports.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { retryAfterError } from '@tradewind/tasks/settlement.ts';

/** Records that were parked this long before a canary started may be the failures of its release too. */
const RELEASE_BEGAN_WITHIN_MS = 300_000;

/**
 * Returns the ports of a canary, which leaves what it cannot handle to the stable replicas. It does so at once, so nothing
 * has to be repaired when its release is aborted.
 */
export function asCanary(ports: ServicePorts, clock: Pick<Clock, 'now'>): ServicePorts {
  const { lot, tasks } = ports;
  return {
    ...ports,
    isCanary: true,
    ...(lot && { lot: withRedrives(lot, clock.now() - RELEASE_BEGAN_WITHIN_MS) }),
    ...(tasks && { tasks: withoutDeadLetters(tasks) }),
  };
}

/**
 * Asks for a redrive of each record that fails here, and claims no redrive, so that another replica handles the record. It
 * also asks once for each key that others have parked `since`: Kubernetes starts a pod of the new template before the
 * operator can pause the Deployment, and that pod does not know that it is on trial.
 */
function withRedrives(lot: ParkingLot, since: number): ParkingLot {
  const seen = new Set<string>();
  return {
    ...lot,
    async standing(group) {
      const status = await lot.standing(group);
      for (const key of status.keys.filter((each) => !seen.has(`${group} ${each}`))) {
        const [first] = await lot.list(group, { key, state: 'parked', limit: 1 });
        if (first && first.firstAt >= since) await lot.redrive(group, key, SYSTEM);
        seen.add(`${group} ${key}`);
      }
      // A canary claims nothing, so it would ask for the same records again and again.
      return { ...status, failed: [] };
    },
    async park(group, arrival) {
      const result = await lot.park(group, arrival);
      if (arrival.failure) await lot.redrive(group, arrival.key, SYSTEM);
      return result;
    },
    claim: () => Promise.resolve([]),
    changeReads: () => Promise.resolve(),
  };
}

/** Returns each command that fails here to its queue, without using up an attempt. */
function withoutDeadLetters(tasks: Tasks): Tasks {
  return {
    ...tasks,
    consume: (queue, options, handle) =>
      tasks.consume(queue, options, async (delivery) => {
        const outcome = await handle(delivery).catch(retryAfterError);
        return outcome.type === 'done' ? outcome : { ...outcome, type: 'retry', uncounted: true };
      }),
  };
}
