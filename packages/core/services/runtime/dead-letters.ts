import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import { startJob } from '@tradewind/chassis/scheduler/job.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import { isStorableText } from '@tradewind/messages/storable-text.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { outlineOf } from '@tradewind/tasks/sift.ts';
import { hasOwnQueue } from '../../commands/queues.ts';
import { Archive, MAX_READ, type Archiving } from '../../commands/dead-letters/archive.ts';
import { SUPERSEDED } from '../../commands/dead-letters/describe.ts';
import { giveUp } from '../../commands/dead-letters/give-up.ts';
import { reportOn } from '../../commands/dead-letters/reports.ts';
import { deadLetterProblems, deadLetterRoutes, type DeadLetterPorts } from '../../commands/dead-letters/routes.ts';
import { forgetSetAside } from '../../commands/dead-letters/set-aside.ts';
import type { CreatedPart } from '../../parts/part.ts';
import { taskTopologyOf } from '../access.ts';
import type { DeclaredService } from '../service.ts';
import type { ServicePorts } from './service-ports.ts';

const SWEEP_INTERVAL_MS = 30_000;
/** Each dead letter that a sweep has read delays the next sweep by this much, since a broker moves each to show it. */
const PAUSE_FOR_EACH_MS = 50;
const REPORTS_AT_ONCE = 10;

/**
 * Creates the routes by which operators look after a service's dead letters, and the sweep that archives the superseded ones.
 * A service with sagas has the routes too, since a start that an application has committed can become a dead letter.
 * @param unsealed the ports without sealing, so that no personal value is opened
 */
export function createDeadLetters(
  declared: DeclaredService,
  unsealed: ServicePorts,
  runtime: ServiceRuntime,
): CreatedPart {
  const { name, needs, parts } = declared;
  const { store, tasks, sagaDirectory } = unsealed;
  const mayHaveSome = taskTopologyOf(declared).queues.length > 0 || parts.some(({ kind }) => kind === 'saga');
  if (!needs.store || !mayHaveSome || !store || !tasks?.discard) return {};
  const ports: DeadLetterPorts = {
    tasks,
    runtime,
    archive: new Archive(store, tasks as Required<Tasks>, runtime),
    giveUp: (commands) => giveUp({ contract: declared.contract, runtime, store }, commands),
    forgetSetAside: (letters) => forgetSetAside({ runtime, store }, letters),
    reportOn: (command) => reportOn(command, store, sagaDirectory),
  };
  const queues = needs.handles.filter(hasOwnQueue).map(({ queue }) => queue);
  return {
    routes: deadLetterRoutes(name, ports),
    problems: deadLetterProblems,
    start: () => (queues.length > 0 ? [startSweeping(ports, queues)] : []),
  };
}

/** Several processes may sweep at once. */
function startSweeping(ports: DeadLetterPorts, queues: string[]): Stoppable {
  const { clock, logger } = ports.runtime;
  let read = 0;
  return startJob(clock, {
    pausesFirst: true,
    everyMs: () => SWEEP_INTERVAL_MS + read * PAUSE_FOR_EACH_MS,
    async run(signal) {
      read = 0;
      read = await sweep(ports, queues, signal);
    },
    onError: (err) => logger.info({ err }, 'superseded dead letters stay until the next round'),
  });
}

/**
 * Archives the dead letters that are superseded, and whose saga has ended. Where the saga runs apart, the receipt alone
 * decides: it lets no copy run, and it has all that a compensation needs.
 * @returns how many dead letters it has read
 */
async function sweep(ports: DeadLetterPorts, queues: string[], signal: AbortSignal): Promise<number> {
  let read = 0;
  for (const { queue, dead } of await ports.tasks.depths()) {
    if (!dead || !queues.includes(queue)) continue;
    const letters = await ports.tasks.deadLetters(queue, MAX_READ, outlineOf);
    const settled = await mapInBatches(letters, REPORTS_AT_ONCE, async (letter): Promise<Archiving[]> => {
      // A dead letter may be any message at all, even one whose id no store could look up.
      if (signal.aborted || !isStorableText(letter.envelope.id)) return [];
      const { superseded, saga } = await ports.reportOn(letter.envelope);
      return superseded && saga?.hasEnded !== false ? [{ letter, by: 'system', reason: SUPERSEDED[superseded] }] : [];
    });
    await ports.archive.add('superseded', queue, settled.flat());
    read += letters.length;
  }
  return read;
}
