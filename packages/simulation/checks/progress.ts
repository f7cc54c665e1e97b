import { receiptLevels } from '@tradewind/core/commands/runtime/receipt-store.ts';
import { parseCommandId } from '@tradewind/core/sagas/runtime/commands.ts';
import type { ParkedRecord } from '@tradewind/log/parking/port.ts';
import { DEFAULT_RETRY, type DeadLetter } from '@tradewind/tasks/port.ts';
import { serviceOf } from '../plan/targets.ts';
import { LIVENESS_TIMEOUT_MS, runUntil, timeLimit } from '../runtime/drain.ts';
import type { PreparedSystem, Simulation } from '../runtime/simulation.ts';
import { listTimers } from './timers.ts';

/** A reaction is tried for a day. Its last attempt may be a little earlier. */
const REACTIONS_LAST_MS = 23 * 3_600_000;

/** Whether an outage may have made a command a dead letter: only by a limit that is declared, or that is an old default. */
export function mayBeDead(system: PreparedSystem, queue: string, { envelope, at }: DeadLetter): boolean {
  const isOldReaction = !parseCommandId(envelope.id) && at - Date.parse(envelope.time) >= REACTIONS_LAST_MS;
  return !isPrompt(system, queue) || isOldReaction;
}

/** Checks that the commands which sagas wait for at the end of an outage are answered soon, with nobody's help. */
export async function checkWorkGoesOn(simulation: Simulation): Promise<void> {
  const listWaiting = () =>
    listTimers(simulation).flatMap((timer) =>
      timer.for === 'answer' && timer.command && isDue(simulation, timer.command)
        ? { ...timer.command, what: timer.what }
        : [],
    );
  const waited = new Set(listWaiting().map(({ id }) => id));
  const listLeft = () => listWaiting().filter(({ id }) => waited.has(id));
  await runUntil(simulation, () => listLeft().length === 0, timeLimit(simulation, LIVENESS_TIMEOUT_MS));
  for (const { sagaId: subject, what: detail } of listLeft())
    simulation.breaches.push({ invariant: 'work-goes-on', subject, detail });
}

/** A command may take longer if its provider has asked for a wait, or if its answer waits for an operator's redrive. */
function isDue(simulation: Simulation, { id, queue, sagaId }: { id: string; queue: string; sagaId: string }): boolean {
  if (!isPrompt(simulation.system, queue)) return false;
  const { levels } = simulation.durable.of(serviceOf(queue)).store;
  const { waitMs = 0 } = receiptLevels.pick((name) => levels.get(name)?.data, id).backoff ?? {};
  return waitMs <= DEFAULT_RETRY.maxDelayMs && !isParked(simulation, id, sagaId);
}

/** The answers to a child are parked under the key of its parent, so an answer is also found by its command. */
function isParked({ system, durable }: Simulation, commandId: string, sagaId: string): boolean {
  return system.targets.groups.some(({ name, service }) => {
    const { keys, records } = durable.of(service).lot.group(name);
    const isAnswer = ({ key, envelope }: ParkedRecord) => keys.has(key) && envelope.causationid === commandId;
    return keys.has(sagaId) || records.values().some(isAnswer);
  });
}

/** Whether the commands of a queue go to an aggregate or a worker that declares no waits of its own. */
function isPrompt({ services }: PreparedSystem, queue: string): boolean {
  const service = services.find(({ name }) => name === serviceOf(queue));
  if (!service) return false;
  const part = service.parts.find((each) =>
    each.needs?.(service.contract).handles?.some((command) => command.queue === queue),
  );
  return part?.handling !== undefined && !part.isPaced;
}
