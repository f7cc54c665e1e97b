import type { Timer } from '@tradewind/event-store/port.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import type { PartContext } from '../../parts/part.ts';
import { countsAttempts } from '../deadlines/limits.ts';
import type { AwaitedStep, TimerData } from '../timer.ts';
import type { SagaCommands } from './commands.ts';
import type { TimerSettings } from './saga-timers.ts';

/** A saga waits this long for each row in the backlog of its command. So all of those sagas together look once in this time. */
const WAIT_FOR_EACH_MS = 1_000;

interface Parts {
  context: Pick<PartContext, 'runtime' | 'storeOf'>;
  commands: SagaCommands;
  settings: TimerSettings;
}

/**
 * A copy of a command that has a row would only end at that row. So a saga that can see the row sends none, and waits the
 * longer, the more rows there are.
 * @returns the timer that replaces a due one; undefined if the saga is to handle it
 */
export async function postponeResend({ context, commands, settings }: Parts, timer: Timer): Promise<Timer | undefined> {
  const [data, now] = [timer.data as TimerData, context.runtime.clock.now()];
  const { awaited = [], since = now } = data;
  const waitOf = async ({ step: name, attempt, commandId, forMs = 0 }: AwaitedStep): Promise<number> => {
    const step = commands.findStep(name);
    // Only a command that was sent again can make its saga need an operator.
    if (step?.kind !== 'command' || Boolean(countsAttempts(step)) || attempt === 1) return 0;
    const ms = Math.min(WAIT_FOR_EACH_MS * (await countRowsWith(context, step.send, commandId)), settings.reminderMs);
    return ms >= Math.min(forMs, settings.reminderMs) ? Math.max(ms, forMs) : 0;
  };
  const waitMs = Math.min(...(await Promise.all(awaited.map(waitOf))));
  if (waitMs === 0 || waitMs === Infinity) return undefined;
  const overdueInMs = since + (settings.needsOperatorMs ?? Infinity) - now;
  const dueAt = now + (overdueInMs > 0 ? Math.min(waitMs, overdueInMs) : waitMs);
  const postponed = awaited.map((each) => ({ ...each, dueAt, forMs: dueAt - now }));
  return {
    ...timer,
    dueAt,
    data: { ...data, awaited: postponed, ...(overdueInMs <= 0 && { overdue: awaited[0]?.step }) },
  };
}

/** Returns the size of the backlog in which a command has its row, or 0 if no such row can be seen. */
async function countRowsWith({ storeOf }: Parts['context'], { service, queue }: CommandType, commandId: string) {
  return (
    storeOf?.(service)
      ?.sizeOfBacklogWith(queue, commandId)
      .catch(() => 0) ?? 0
  );
}
