import { wireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import { scheduleEvents, type Trigger } from '@tradewind/sagas/schedules/events.ts';
import type { Keeper, Pass } from './job.ts';
import { doom, findLastEvents, loadIfOld, type Doomed } from './remove.ts';

const BEGAN = wireType(scheduleEvents.ScheduleBegan.definition);
const ENDED = wireType(scheduleEvents.ScheduleEnded.definition);

/**
 * Finds the schedules that these events end. A schedule's stream has a copy of each event that has begun it, and recognises their
 * repeats. So it goes once those events have expired.
 */
export async function findEndedSchedules(pass: Pass, keeper: Keeper, events: Envelope[]): Promise<Doomed[]> {
  const ended: Doomed[] = [];
  for (const last of await findLastEvents(
    keeper,
    events.filter(({ type }) => type === ENDED),
  )) {
    const whole = await loadIfOld(pass, keeper, last.subject);
    if (!whole) continue;
    const beginnings = whole.filter(({ type }) => type === BEGAN);
    const gone = await Promise.all(
      (beginnings.length > 0 ? beginnings : whole).map((each) => isTriggerGone(pass, each)),
    );
    if (gone.every(Boolean)) ended.push(doom(last));
    else keeper.waiting.push(last);
  }
  return ended;
}

/** Another team's event may come again, so it never counts as gone. */
async function isTriggerGone({ keepers }: Pass, { data, causationid }: Envelope): Promise<boolean> {
  const { trigger } = data as { trigger?: Trigger };
  const owner = keepers.find(({ service }) => trigger?.stream.startsWith(`${sourceOf(service)}/`));
  if (!trigger || !owner) return false;
  const stream = trigger.stream.slice(sourceOf(owner.service).length + 1);
  return (await owner.store.findEventIds([{ stream, version: trigger.version }]))[0] !== causationid;
}
