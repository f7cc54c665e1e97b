import type { ServicePorts } from '@tradewind/declaration/runtime/create-service.ts';
import type { ParkingLot } from '@tradewind/log/parking/port.ts';
import { SYSTEM } from '@tradewind/messages/principal.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { retryAfterError } from '@tradewind/tasks/settlement.ts';

/**
 * Returns the ports of a canary, which leaves what it cannot handle to the stable replicas. It does so at once, so nothing
 * has to be repaired when its release is aborted.
 */
export function asCanary(ports: ServicePorts): ServicePorts {
  const { lot, tasks } = ports;
  return { ...ports, ...(lot && { lot: withRedrives(lot) }), ...(tasks && { tasks: withoutDeadLetters(tasks) }) };
}

/** Asks for a redrive of each record that fails here, and claims no redrive, so that another replica handles the record. */
function withRedrives(lot: ParkingLot): ParkingLot {
  return {
    ...lot,
    async park(group, arrival) {
      const result = await lot.park(group, arrival);
      if (arrival.failure) await lot.redrive(group, arrival.key, SYSTEM);
      return result;
    },
    claim: () => Promise.resolve([]),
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
