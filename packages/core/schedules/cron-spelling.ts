const WEEKDAYS = ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT'];

/** The fields of a pattern that can have a step, with their least value and their number of values. */
const STEPPED = [
  { unit: 'second', least: 0, size: 60 },
  { unit: 'minute', least: 0, size: 60 },
  { unit: 'hour', least: 0, size: 24 },
  { unit: 'day', least: 1, size: 31 },
  { unit: 'month', least: 1, size: 12 },
];

/** Returns second, minute, hour, day, month and weekday of a pattern. */
function sixFieldsOf(cron: string): string[] {
  const fields = cron.trim().split(/\s+/);
  return fields.length === 5 ? ['0', ...fields] : fields;
}

/** Says why a text is no pattern of five or six fields, and what it probably means; undefined if it is one. */
export function findSpellingFault(cron: string): string | undefined {
  const text = typeof cron === 'string' ? cron.trim() : '';
  const fields = text.replace(/^cron\((.*)\)$/, '$1').split(/\s+/);
  if (/^(CRON_)?TZ=/.test(text)) return 'give the time zone in the option zone';
  if (fields.length === 7) return `that is Quartz's form, which ends with a year. ${suggest(fields)}`;
  // AWS demands a `?` as the day or the weekday. With seconds first, these places are the hour and the month.
  if (fields.length === 6 && (fields[2] === '?' || fields[4] === '?' || /^\d{4}/.test(fields[5] ?? '')))
    return `that is AWS's form, which ends with a year, but six fields begin with seconds here. ${suggest(fields)}`;
  if (/^(@\w+|[^\s:]+(\s+[^\s:]+){4,5})$/.test(text)) return undefined;
  return 'write minute, hour, day, month and weekday, as in "0 3 * * *", and seconds before them if you need those';
}

/** Translates the fields of Quartz or AWS, of which the last is a year. */
function suggest(foreign: string[]): string {
  const fields = sixFieldsOf(foreign.slice(0, -1).join(' ')).map((field, at) => {
    const { least = 1, size = 7 } = STEPPED[at] ?? {};
    const ranged = field.replace(/^(\d+)\//, (_, from) =>
      Number(from) === least ? '*/' : `${from}-${least + size - 1}/`,
    );
    return (at === 5 ? nameWeekdays(ranged, 1) : ranged).replace('?', '*');
  });
  return `You probably mean "${fields.slice(fields[0] === '0' ? 1 : 0).join(' ')}"`;
}

/** @param sunday the number that stands for Sunday. */
function nameWeekdays(field: string, sunday: 0 | 1): string {
  return field.replace(/(?<![#/\d])\d(?!\d)/g, (digit) => WEEKDAYS[(Number(digit) - sunday) % 7] ?? digit);
}

/** Lists how a valid pattern differs from what its author probably means. Each text continues "the schedule NAME". */
export function findCronDoubts(cron: string): string[] {
  const fields = sixFieldsOf(cron);
  if (fields.length !== 6) return [];
  return [...doubtsOfDays(fields), ...doubtsOfSteps(fields), ...doubtsOfStars(fields)];
}

function doubtsOfDays([, , , day = '', month, weekday = '']: string[]): string[] {
  const isAny = (field: string) => field === '*' || field === '?';
  const [here, inQuartz] = [nameWeekdays(weekday, 0), nameWeekdays(weekday, 1)];
  return [
    ['29', '30', '31'].includes(day) &&
      month === '*' &&
      `leaves out months without a day ${day}: L is each month's last day`,
    day === '?' &&
      here !== weekday &&
      `ticks on ${here}, but in Quartz the weekday ${weekday} is ${inQuartz}: write weekdays by their names`,
    !isAny(day) &&
      !isAny(weekday) &&
      !weekday.startsWith('+') &&
      `ticks on the day ${day} of a month, and also on each weekday ${weekday}: write +${weekday} for the days that are both`,
  ].filter((each) => each !== false);
}

/** A step begins anew in each minute, hour, day, month or year, so one that does not divide those is no even interval. */
function doubtsOfSteps(fields: string[]): string[] {
  return STEPPED.flatMap(({ unit, least, size }, at) => {
    const step = Number(/^\*\/(\d+)$/.exec(fields[at] ?? '')?.[1] ?? 1);
    if (size % step === 0) return [];
    const values = Array.from({ length: Math.ceil(size / step) }, (_, n) => least + n * step).join(',');
    return [`does not tick every ${step} ${unit}s, but at the ${unit}s ${values}: write that list if you mean it`];
  });
}

/** Finds a `*` for the seconds or minutes of a single minute or hour, or of every few. */
function doubtsOfStars(fields: string[]): string[] {
  return ['second', 'minute'].flatMap((unit, at) => {
    const [own = '', larger = ''] = fields.slice(at);
    if (!['*', '?'].includes(own) || !/^(\*\/(?!1$))?\d+$/.test(larger)) return [];
    return [`ticks in each ${unit} of the ${STEPPED[at + 1]?.unit} ${larger}: write 0 for one tick, or 0-59 for all`];
  });
}
