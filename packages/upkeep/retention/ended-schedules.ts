import { SCHEDULE_PREFIX, streamOf } from '@tradewind/core/parts/schedule-names.ts';
import { scheduleEvents, type Trigger } from '@tradewind/core/schedules/events.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { wireType } from '@tradewind/messages/codec.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { sourceOf } from '@tradewind/messages/names.ts';
import type { Keeper, Pass } from './job.ts';
import { doom, findLastEvents, loadIfOld, type Doomed } from './remove.ts';

const BEGAN = wireType(scheduleEvents.ScheduleBegan.definition);
const ENDED = wireType(scheduleEvents.ScheduleEnded.definition);

/**
 * Finds the schedules that these events end, or that are abandoned. A schedule's stream has a copy of each event that has begun it, and recognises their
 * repeats. So it goes once those events have expired.
 */
export async function findEndedSchedules(pass: Pass, keeper: Keeper, events: Envelope[]): Promise<Doomed[]> {
  const ended: Doomed[] = [];
  const declared = keeper.declared.parts.flatMap(({ kind, name = '' }) =>
    kind === 'schedule' ? streamOf(name, '') : [],
  );
  const inUse = new Set([...declared, ...keeper.lasting]);
  const mayEnd = (event: Envelope) => event.type === ENDED || !inUse.has(streamOf(nameOf(event), ''));
  const own = events.filter(({ subject }) => subject.startsWith(SCHEDULE_PREFIX));
  for (const last of await findLastEvents(keeper, own.filter(mayEnd))) {
    const whole = await loadIfOld(pass, keeper, last.subject, (page) => page.map(withOnlyTrigger));
    if (!whole) continue;
    const beginnings = whole.filter(({ type }) => type === BEGAN);
    const gone = await Promise.all(
      (beginnings.length > 0 ? beginnings : whole).map((each) => isTriggerGone(pass, each)),
    );
    if (!gone.every(Boolean)) keeper.waiting.push(last);
    else if (last.type === ENDED || keeper.isAbandoned || keeper.givenUp.includes(nameOf(last))) ended.push(doom(last));
    else
      keeper.left.set(
        `Old streams of the schedule ${keeper.service}.${nameOf(last)} stay, since it is neither declared nor listed as abandoned.`,
        last,
      );
  }
  return ended;
}

function withOnlyTrigger(event: Envelope): Envelope {
  return { ...event, data: { trigger: asRecord(event.data)['trigger'] } };
}

function nameOf({ subject }: Envelope): string {
  return subject.split(':')[1] ?? '';
}

/** Another team's event may come again, so it never counts as gone. */
async function isTriggerGone({ keepers }: Pass, { data, causationid }: Envelope): Promise<boolean> {
  const { trigger } = data as { trigger?: Trigger };
  const owner = keepers.find(({ service }) => trigger?.stream.startsWith(`${sourceOf(service)}/`));
  if (!trigger || !owner) return false;
  const stream = trigger.stream.slice(sourceOf(owner.service).length + 1);
  return (await owner.store.findEventIds([{ stream, version: trigger.version }]))[0] !== causationid;
}
