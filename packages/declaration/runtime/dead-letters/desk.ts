import { pollingClock } from '@tradewind/chassis/clock.ts';
import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';
import type { ServiceRuntime, Stoppable } from '@tradewind/chassis/service.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';
import { taskTopologyOf } from '../../access.ts';
import type { CreatedPart } from '../../part.ts';
import { hasOwnQueue, type DeclaredService } from '../../service.ts';
import type { ServicePorts } from '../service-ports.ts';
import { Archive, type Archiving } from './archive.ts';
import { SUPERSEDED } from './describe.ts';
import { reportOn } from './reports.ts';
import { deadLetterProblems, deadLetterRoutes, MAX_READ, type Desk } from './routes.ts';

const SWEEP_INTERVAL_MS = 30_000;
/** Each dead letter that a sweep has read delays the next sweep by this much, since a broker moves each to show it. */
const PAUSE_FOR_EACH_MS = 50;
const REPORTS_AT_ONCE = 10;

/**
 * Creates the routes by which operators look after a service's dead letters, and the sweep that archives the superseded ones.
 * A service with sagas has the routes too, since a start that an application has committed can become a dead letter.
 * @param ports without sealing, so that no personal value is opened
 */
export function createDeadLetterDesk(
  declared: DeclaredService,
  ports: ServicePorts,
  runtime: ServiceRuntime,
): CreatedPart {
  const { name, needs, parts } = declared;
  const { store, tasks, sagaDirectory } = ports;
  const mayHaveSome = taskTopologyOf(declared).queues.length > 0 || parts.some(({ kind }) => kind === 'saga');
  if (!needs.store || !mayHaveSome || !store || !tasks?.discard) return {};
  const desk: Desk = {
    tasks,
    runtime,
    archive: new Archive(store, tasks as Required<Tasks>, runtime),
    reportOn: (command) => reportOn(command, store, sagaDirectory),
  };
  const queues = needs.handles.filter(hasOwnQueue).map(({ queue }) => queue);
  return {
    routes: deadLetterRoutes(name, desk),
    problems: deadLetterProblems,
    start: () => (queues.length > 0 ? [startSweeping(desk, queues)] : []),
  };
}

/** Several processes may sweep at once. */
function startSweeping(desk: Desk, queues: string[]): Stoppable {
  const { clock, logger } = desk.runtime;
  const stopping = new AbortController();
  const run = async () => {
    for (let read = 0; ;) {
      await pollingClock(clock).sleep(SWEEP_INTERVAL_MS + read * PAUSE_FOR_EACH_MS, stopping.signal);
      if (stopping.signal.aborted) return;
      read = await sweep(desk, queues, stopping.signal).catch((err: unknown) => {
        logger.info({ err }, 'superseded dead letters stay until the next round');
        return 0;
      });
    }
  };
  const loop = run();
  return {
    async stop() {
      stopping.abort();
      await loop;
    },
  };
}

/**
 * Archives the dead letters that are superseded, and whose saga has ended. Where the saga runs apart, the receipt alone
 * decides: it lets no copy run, and it has all that a compensation needs.
 * @returns how many dead letters it has read
 */
async function sweep(desk: Desk, queues: string[], signal: AbortSignal): Promise<number> {
  let read = 0;
  for (const { queue, dead } of await desk.tasks.depths()) {
    if (!dead || !queues.includes(queue)) continue;
    const letters = await desk.tasks.deadLetters(queue, MAX_READ);
    const settled = await mapInBatches(letters, REPORTS_AT_ONCE, async (letter): Promise<Archiving[]> => {
      if (signal.aborted || !isLookedUp(letter.envelope.id)) return [];
      const { superseded, saga } = await desk.reportOn(letter.envelope);
      return superseded && saga?.hasEnded !== false ? [{ letter, by: 'system', reason: SUPERSEDED[superseded] }] : [];
    });
    await desk.archive.add('superseded', queue, settled.flat());
    read += letters.length;
  }
  return read;
}

/** A dead letter may be any message at all, even one whose id no store could look up. */
function isLookedUp(id: unknown): boolean {
  return typeof id === 'string' && id.isWellFormed() && !id.includes('\0');
}
