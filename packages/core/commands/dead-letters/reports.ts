import type { EventStore } from '@tradewind/event-store/port.ts';
import type { SagaDirectory } from '../../parts/runtime/saga-directory.ts';
import type { UndoAttributes } from '../engine-events.ts';
import type { CommandReport } from '../report.ts';
import { receiptLevels } from '../runtime/receipt-store.ts';
import { failureLevels, type Failure } from './failures.ts';

type CommandName = { id: string } & Pick<UndoAttributes, 'undoes'>;

/** Finds out what has become of a command. A hand-written handler leaves no receipt, so then only the saga can tell. */
export async function reportOn(
  command: CommandName,
  store: Pick<EventStore, 'findLevels'>,
  directory: SagaDirectory | undefined,
): Promise<CommandReport> {
  const { id, undoes = id } = command;
  const levels = await store.findLevels([
    ...new Set([id, undoes].flatMap((each) => [failureLevels.nameOf(each), receiptLevels.nameOf(each)])),
  ]);
  const dataOf = (wanted: string) => levels.find(({ name }) => name === wanted)?.data;
  const awaited = findAwaitedFailure(command, dataOf);
  const failure = awaited ?? failureLevels.pick(dataOf, id);
  const sent = await directory?.find(id);
  const superseded = supersededBy(command, dataOf) ?? (sent?.isAnswered && 'answered');
  return {
    ...(failure && { failure: describeFailure(failure, awaited !== undefined) }),
    ...(superseded && { superseded }),
    ...(sent && { saga: sent.saga }),
  };
}

function describeFailure({ error, at, dead }: Failure, isOfStep: boolean): CommandReport['failure'] {
  return {
    error,
    at: new Date(at).toISOString(),
    ...(isOfStep && { isOfStep }),
    ...(dead !== undefined && { isDead: true }),
  };
}

/** Returns the last error of the command that a compensation waits for. */
function findAwaitedFailure({ undoes }: CommandName, dataOf: (level: string) => unknown) {
  const hasBegun = undoes !== undefined && receiptLevels.pick(dataOf, undoes).begun;
  return hasBegun ? failureLevels.pick(dataOf, undoes) : undefined;
}

/**
 * Says why the receipts let no copy of a command run any more, if that is so.
 * @param dataOf returns the data of a level by its name
 */
export function supersededBy(
  { id, undoes }: CommandName,
  dataOf: (level: string) => unknown,
): CommandReport['superseded'] {
  const receiptOf = (commandId: string) => receiptLevels.pick(dataOf, commandId);
  const own = receiptOf(id);
  const answer = own.answer ?? (undoes === undefined ? undefined : receiptOf(undoes).undone?.[id]);
  if (answer) return answer.withdrawn ? 'withdrawn' : 'answered';
  return own.undone && 'undone';
}
