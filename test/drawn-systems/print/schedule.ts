import type { Schedule } from '../design/design.ts';
import { partNamed } from '../design/lookups.ts';
import { SECRET, toMark } from '../design/visits.ts';
import { code, toSource, type Options } from './code.ts';
import type { Printed, Printer } from './printer.ts';
import { reachOf } from './worker.ts';

/** The mark of a tick is that of the event which has started its schedule, followed by `-at` and its time. */
export function printSchedule(printer: Printer, part: Schedule): Printed {
  const { name, to, each } = part;
  const isSaga = partNamed(printer.design, to).kind === 'saga';
  const tick = `caseId: runId, mark: event.mark + '-at' + Date.parse(at), path: '${name}'`;
  const options = printer.options('schedule', {
    ...(part.isDaily ? { every: 'day' } : { cron: printer.settings.cron }),
    missed: part.missed,
    ...(each && keyedOptions(printer, each)),
    ...(isSaga ? { start: code(to) } : { send: code(printer.message('Do', to)), ...reachOf(printer, to) }),
    data: code(
      `({ runId, at }, ${each ? 'event' : `_, event = ${toSource(standingOrder(printer))}`}) => ({ ...event, ${tick} })`,
    ),
    retired: printer.changeOf(part) === 'retired' || undefined,
  });
  return { source: `const ${name} = schedule('${name}', ${toSource(options)});`, listed: [name] };
}

function keyedOptions(printer: Printer, { part, endOn, atStart }: NonNullable<Schedule['each']>): Options {
  return {
    key: 'caseId',
    startOn: code(printer.message('Did', part)),
    endOn: endOn === undefined ? undefined : code(printer.message('Did', endOn)),
    atStart,
  };
}

function standingOrder({ design }: Printer): Options {
  return {
    thingId: 'ada-0',
    customerId: 'ada',
    amount: 1,
    mark: toMark(undefined, 'ada', 'standing'),
    secret: SECRET,
    note: design.personal && toMark(undefined, 'ada', 'private'),
  };
}
