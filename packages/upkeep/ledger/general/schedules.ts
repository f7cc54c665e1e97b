import { SCHEDULE_PREFIX } from '@tradewind/core/parts/schedule-names.ts';
import { scheduleEvents } from '@tradewind/core/schedules/events.ts';
import { isSchedule } from '@tradewind/core/schedules/part.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { EventType } from '@tradewind/messages/contract.ts';
import type { AuditContext, AuditRun } from '../audit.ts';

interface Seen {
  runs: boolean;
  /** The last tick since the schedule began, in epoch milliseconds. */
  tick?: number | undefined;
  /** A tick that was stored after the same or a later one. */
  repeated?: number | undefined;
}

const decoder = new Decoder<EventType>(Object.values(scheduleEvents.events));

/** Checks that each schedule has a timer until it ends, and handles no tick twice. */
export function schedulesGoOn(context: AuditContext): AuditRun {
  if (!context.system.services.some(({ parts }) => parts.some(isSchedule))) return { findings: () => [] };
  const schedules = context.keep<Seen>('schedules');
  const timers = context.table<true>();
  const nameOf = (service: string, stream: string) => `${service}.${stream.slice(SCHEDULE_PREFIX.length)}`;
  return {
    on: {
      timer: ({ service, id }) => void (id.startsWith(SCHEDULE_PREFIX) && timers.set(nameOf(service, id), true)),
      event({ service, envelope }) {
        const type = envelope.subject.startsWith(SCHEDULE_PREFIX) && decoder.find(envelope)?.type;
        if (!type || type === 'ScheduleChanged') return;
        const name = nameOf(service, envelope.subject);
        const { tick = -Infinity, repeated } = schedules.get(name) ?? {};
        const { at } = envelope.data as { at?: number };
        const again = at !== undefined && at <= tick ? at : undefined;
        schedules.set(name, { runs: type !== 'ScheduleEnded', tick: at, repeated: repeated ?? again });
      },
    },
    async findings() {
      const breaches = context.breaches();
      const { judged = 0 } = await schedules.review(({ runs, repeated }, name) => {
        if (repeated !== undefined) breaches.add(name, `has the tick of ${new Date(repeated).toISOString()} twice`);
        else if (runs && !timers.get(name)) breaches.add(name, 'is stranded: it has not ended, but has no timer');
        return { counts: { judged: 1 }, open: runs || repeated !== undefined };
      });
      const says = 'each schedule has a timer until it ends, and handles each tick once';
      return [{ name: 'schedules-go-on', says, kind: 'always', judged, of: 'schedules', inFlight: 0, breaches }];
    },
  };
}
