import { checkMadeData } from '@tradewind/core/parts/own-events.ts';
import type { Part } from '@tradewind/core/parts/part.ts';
import { runIdOf } from '@tradewind/core/parts/schedule-names.ts';
import type { ScheduleDefinition } from '@tradewind/core/schedules/definition.ts';
import { isSchedule } from '@tradewind/core/schedules/part.ts';
import { ticksOf } from '@tradewind/core/schedules/ticks.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { Named } from '@tradewind/messages/contract.ts';
import { toMilliseconds, type Duration } from '@tradewind/messages/duration.ts';
import { show, Story } from '@tradewind/simulation/given/story.ts';
import { BEGINNING } from '@tradewind/simulation/given/time.ts';
import { Effects } from './effects.ts';

const MOST_TICKS = 10_000;

/** The schedule of one id with the data of the event that has started it, or that of the whole system. */
interface Running {
  id?: string;
  cause?: unknown;
}

/** Lists the ticks of a schedule in a span of time, and what each of them sends or starts. */
export function playTicks(
  part: Part,
  history: readonly Named[],
  { duration, from }: { duration: Duration; from: string | undefined },
): Effects {
  const story = new Story(`the ${part.kind} ${part.name}`)
    .with('given', history.map(show))
    .with('when', [`${duration} pass`]);
  if (!isSchedule(part)) return story.fail('has no ticks: call when(…) with its message');
  const { name, target, data, each } = part.definition;
  const began = from === undefined ? BEGINNING : Date.parse(from);
  if (Number.isNaN(began)) story.fail(`cannot begin at ${from}, which is no time`);
  const times = listTicks(part.definition, began, began + toMilliseconds(duration, 'the time that passes'));
  if (times.length > MOST_TICKS) story.fail(`ticks more than ${MOST_TICKS} times: let less time pass`);
  const running = listRunning(part.definition, history, story);
  const message = 'send' in target ? target.send : target.start.definition.input;
  const made = times.flatMap((at) =>
    running.map(({ id, cause }) => {
      const tick = { runId: runIdOf(name, id, at), at: new Date(at).toISOString() };
      return { at: tick.at, data: checkMadeData(message, data(tick, cause), each ? [each.startOn] : []) };
    }),
  );
  const ticks = made.map(({ at }) => at);
  if ('start' in target) return new Effects(story, { ticks, started: made.map((tick) => tick.data) });
  const { type, definition } = target.send;
  return new Effects(story, { ticks, sent: made.map((tick) => ({ type, definition, data: tick.data })) });
}

/** @returns at most one tick more than `MOST_TICKS` */
function listTicks({ rule, each, retired }: ScheduleDefinition, began: number, end: number): number[] {
  const tickAfter = ticksOf(rule, began);
  const times: number[] = [];
  for (let at = each?.atStart ? began : tickAfter(began); at !== null && at <= end; at = tickAfter(at))
    if (times.push(at) > MOST_TICKS) break;
  return retired ? [] : times;
}

function listRunning({ each }: ScheduleDefinition, history: readonly Named[], story: Story): Running[] {
  if (!each) return history.length === 0 ? [{}] : story.fail('has no startOn, and so takes no events');
  const running = new Map<string, Running>();
  for (const event of history) {
    const known = [each.startOn, ...each.endOn].find(({ type }) => type === event.type);
    const { data: cause } = story.parse(event, (known ?? story.fail(`does not read ${event.type}`)).definition);
    const id = String(asRecord(cause)[each.key]);
    if (known === each.startOn) running.set(id, { id, cause });
    else running.delete(id);
  }
  return [...running.values()];
}
