import type { ParkingLot, ParkRequest } from '@tradewind/log/parking/port.ts';
import type { Dependency } from '../plan/targets.ts';
import { createPortCaller } from '../runtime/port-call.ts';
import { portOperations } from '../runtime/port-operation.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { faultyMethods } from './faulty-methods.ts';

/** A parking lot shares the database of its service, and its outages. */
const operationsOn = (target: Dependency) =>
  portOperations(target, {
    reading: ['standing', 'list', 'find', 'aside'],
    changing: ['park', 'redrive', 'claim', 'markHandled', 'fail', 'drop', 'relocate', 'changeReads'],
  });

/** Creates a process's parking lot adapter, whose calls faults can delay or fail. */
export function faultyParkingLot(
  simulation: Simulation,
  process: SimulatedProcess,
  lot: Required<ParkingLot>,
  { service, database }: { service: string; database: Dependency },
): ParkingLot {
  const operations = operationsOn(database);
  const callPort = createPortCaller(process);
  const { poisonRecords } = simulation.activeFaults;
  const about = (_group: string, id: string) => id;
  return {
    ...faultyMethods(callPort, lot, operations, {
      redrive: (_group, key) => key ?? 'all',
      markHandled: about,
      fail: about,
      drop: about,
      find: about,
    }),
    park: (group, arrival) =>
      callPort(
        operations.park,
        () => {
          const isExpected = simulation.plan.release && waitsForRelease(arrival);
          if (!isExpected && !poisonRecords.mayPark(service, group, arrival))
            simulation.breaches.push({
              invariant: 'only-poison-is-parked',
              subject: `${group} ${arrival.key}`,
              detail: arrival.failure?.reason ?? 'it is parked behind nothing',
            });
          return lot.park(group, arrival);
        },
        () => `${arrival.key} ${arrival.failure?.code ?? 'behind'}`,
      ),
    claim: (group, holder, options) =>
      callPort(operations.claim, async () =>
        (await lot.claim(group, holder, options)).map((record) =>
          poisonRecords.read(service, process.machine.name, record),
        ),
      ),
    close: () => lot.close(),
  };
}

/** During a rollout, a process may park what it cannot read, and what waits behind that. None of it may stay. */
function waitsForRelease({ failure }: ParkRequest): boolean {
  return !failure || ['message-from-the-future', 'message-type-unknown'].includes(failure.code);
}
