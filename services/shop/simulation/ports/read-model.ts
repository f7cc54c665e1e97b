import type { DurableReadModel } from '@tradewind/order-history/read-model/memory/generations.ts';
import type { Generations, CandidateBuild } from '@tradewind/order-history/read-model/generations.ts';
import type { ReadModel } from '@tradewind/order-history/read-model/port.ts';
import type { Projection } from '@tradewind/order-history/read-model/projection.ts';
import { createPortCaller, type PortCaller } from '@tradewind/simulation/runtime/port-call.ts';
import { portOperations } from '@tradewind/simulation/runtime/port-operation.ts';
import type { SimulatedProcess } from '@tradewind/simulation/runtime/process.ts';
import type { Simulation } from '@tradewind/simulation/runtime/simulation.ts';
import { faultyMethods } from '@tradewind/simulation/ports/faulty-methods.ts';

const ORDER_HISTORY = 'model:order-history';
const projectionOperations = portOperations(ORDER_HISTORY, {
  reading: ['position', 'projectedStreams'],
  changing: ['apply'],
});
const readModelOperations = portOperations(ORDER_HISTORY, {
  reading: ['order', 'list', 'audit', 'counts', 'positions', 'ping'],
  changing: [],
});
const generationsOperations = portOperations(ORDER_HISTORY, {
  reading: ['loadState', 'list', 'claim'],
  changing: ['saveState', 'dropRetired', 'clear'],
});
const candidateOperations = portOperations(ORDER_HISTORY, {
  reading: ['positions', 'compare'],
  changing: ['prepare', 'switchOver', 'discard'],
});

/** Wraps a process's read model of order-history, so that faults can hit its calls. */
export function faultyReadModel(
  simulation: Simulation,
  process: SimulatedProcess,
  model: ReadModel,
  durable: DurableReadModel,
): ReadModel {
  const callPort = createPortCaller(process);
  const about = (orderId: string) => orderId;
  return {
    ...faultyProjection(callPort, model),
    ...faultyMethods(callPort, model, readModelOperations, { order: about, audit: about }),
    generations: faultyGenerations(callPort, withRebuildChecks(simulation, durable, model.generations)),
    close: () => model.close(),
  };
}

function faultyProjection(callPort: PortCaller, projection: Projection): Projection {
  return faultyMethods(callPort, projection, projectionOperations, {
    apply: ({ orders }, { topic, partition, from, next }) =>
      `${topic}/${partition} from ${from ?? 'nothing'} to ${next}: ${orders.map(({ orderId }) => orderId).join(' ')}`,
  });
}

/**
 * The rebuild failures that are expected: there is no retired generation to go back to, or the service was rolled back
 * and does not know an event's version.
 */
const EXPECTED_REBUILD_FAILURES = new Set(['nothing-retired', 'message-from-the-future']);

/**
 * Retired generations that a user has made the candidate again. They lack the records that were redriven since they
 * were retired, so they may differ from the live generation.
 */
const restoredCandidates = new WeakSet<object>();

/**
 * Adds checks that every fold of the log gives the same rows: no rebuild differs or fails, and a resumed one does not
 * start over.
 */
function withRebuildChecks(
  { durable: memory, breaches, restores }: Simulation,
  durable: DurableReadModel,
  inner: Generations,
): Generations {
  const broken = (invariant: string, detail: string): void => {
    // A rebuild may fail between a restore of the log or of the read model's database and the recovery.
    if (restores.open === 0) breaches.push({ invariant, subject: 'order-history', detail });
  };
  const checked = (build: CandidateBuild): CandidateBuild => ({
    ...build,
    async prepare() {
      const {
        candidate,
        kept: {
          state: { from },
        },
      } = durable;
      await build.prepare();
      if (durable.candidate && from === 'retired' && memory.of('order-history').lot.group('order-history').departed > 0)
        restoredCandidates.add(durable.candidate);
      if (candidate && from === 'candidate' && durable.candidate !== candidate)
        broken('rebuild-goes-on', 'what was built so far is gone');
    },
    async switchOver(catchUp, judge) {
      const { candidate } = durable;
      const ended = await build.switchOver(catchUp, judge);
      if (ended?.state === 'differs' && !(candidate && restoredCandidates.has(candidate)))
        broken('rebuild-equals-live', JSON.stringify(ended.comparison));
      return ended;
    },
  });
  return {
    ...inner,
    async saveState(state, revision) {
      if (state.state === 'failed' && !EXPECTED_REBUILD_FAILURES.has(state.error?.code ?? ''))
        broken('rebuild-equals-live', `it fails: ${state.error?.detail ?? ''}`);
      return inner.saveState(state, revision);
    },
    async claim() {
      const build = await inner.claim();
      return build && checked(build);
    },
  };
}

function faultyGenerations(callPort: PortCaller, generations: Generations): Generations {
  return {
    ...faultyMethods(callPort, generations, generationsOperations, { saveState: ({ state }) => state }),
    claim: () =>
      callPort(generationsOperations.claim, async () => {
        const build = await generations.claim();
        return build && faultyCandidateBuild(callPort, build);
      }),
  };
}

/**
 * Wraps a candidate's build with faults. `release` gets none: the build has its own connection, which lasts as long as
 * its process and closes without waiting for an answer.
 */
function faultyCandidateBuild(callPort: PortCaller, build: CandidateBuild): CandidateBuild {
  return {
    ...faultyProjection(callPort, build),
    ...faultyMethods(callPort, build, candidateOperations),
    release: () => build.release(),
  };
}
