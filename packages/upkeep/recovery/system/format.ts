import type { DatabaseReport } from '../report.ts';
import type { ConsumerReport, SystemReport, TopicReport } from './report.ts';

/** The most sagas, and the most losses, that the text names. */
const MAX_NAMED = 20;

/** Whether a recovery leaves something for a person: a new loss, or a service that stays held. */
export function needsPerson({ counts, databases }: SystemReport): boolean {
  return counts.losses > counts.reportedBefore || databases.some(({ state }) => state === 'held');
}

/** Formats a report as lines for a terminal. */
export function formatReport(report: SystemReport): string[] {
  const { dryRun, needed, counts, losses, sagas } = report;
  const lost = losses
    .filter(({ reportedBefore }) => !reportedBefore)
    .map(({ service, subject, detail }) => `${service}, ${subject}: ${detail}`);
  const repaired = sagas.map(
    ({ service, saga, id, action }) => `${service}.${saga} ${id}: ${action.replace('-', ' ')}`,
  );
  const changed = report.databases.filter(({ state }) => state !== 'current');
  return [
    ...(needed ? [] : ['Nothing to recover: the databases, the log and the consumers agree. Nothing was changed.']),
    ...(needed && dryRun ? ['A dry run; nothing was changed. `tradewind recover` would do this:'] : []),
    ...section('Databases', [
      ...changed.map(describeDatabase),
      ...report.rebuilt.map(({ service, what, count }) => `${service}: ${number(count)} ${what} made again`),
    ]),
    ...section(
      'Log',
      report.topics.map((each) => describeTopic(each, dryRun)),
    ),
    ...section('Consumers', report.consumers.map(describeConsumer)),
    ...section('Sagas', firstOf(repaired, counts.compensated + counts.continued + counts['asked-again'])),
    ...section('Lost, or for a person to settle', firstOf(lost, counts.losses - counts.reportedBefore)),
    ...describeOldLosses(counts.reportedBefore),
    ...section('Notes', [...changed.flatMap(describeUnknown), ...notesOf(report)]),
    ...(needed && !dryRun && !changed.some(({ state }) => state === 'held')
      ? ['Next: `tradewind ledger check --wait 60s`.']
      : []),
  ];
}

function describeOldLosses(count: number): string[] {
  return count > 0 ? [`Losses that an earlier recovery has reported: ${number(count)}. --json names them.`] : [];
}

function notesOf({ notes, complete, held, replaced, databases, dryRun, extent }: SystemReport): string[] {
  const lacking = databases.filter(({ state }) => state === 'held').map(({ service }) => service);
  const stillHeld = extent === 'short' && lacking.length > 0 ? held : lacking;
  const released = held.filter((service) => !stillHeld.includes(service));
  return [
    ...notes,
    ...replaced.map(
      ({ service, at }) =>
        `The database of ${service} was last replaced at ${at}. If it had unpublished writes then, they are lost and cannot be listed.`,
    ),
    ...(complete ? [] : ['So much is missing that the figures of a dry run are lower bounds.']),
    ...(released.length > 0
      ? [`These services ${dryRun ? 'would take' : 'take'} writes again: ${released.join(', ')}.`]
      : []),
    ...stillHeld.map((service) =>
      describeHold(
        service,
        databases.find((each) => each.service === service),
        lacking,
      ),
    ),
  ];
}

function describeHold(service: string, database: DatabaseReport | undefined, lacking: string[]): string {
  const accept = '`tradewind recover --accept-loss`';
  if (database?.state !== 'held') return `${service} takes no write while ${lacking.join(', ')} is held.`;
  return database.leftOut?.diverged
    ? `${service} has two histories, and takes no write until you choose one. Other services have read that of the log: to keep it, restore the database that wrote it, or a backup from before the two parted, and recover again. To keep that of this database, run ${accept}.`
    : `${service} takes no write until you restore a newer backup and recover again, or run ${accept}.`;
}

function describeDatabase({ service, since, recovered: { events, answers } }: DatabaseReport): string {
  const was = since === undefined ? 'the database had no event' : `the database had events up to ${since}`;
  return `${service}: ${counted(events, 'event')} and ${counted(answers, 'idempotency key')} from the log; ${was}`;
}

function describeUnknown({ service, knownUntil, completeUntil }: DatabaseReport): string[] {
  if (knownUntil === undefined) return [];
  const later = `The log has the writes of ${service} up to ${knownUntil}. Later ones, if any, are lost and cannot be listed.`;
  const earlier = `If a partition was behind the others, so are some ${completeUntil ? `since ${completeUntil}` : 'earlier ones'}.`;
  return [completeUntil === knownUntil ? later : `${later} ${earlier}`];
}

function describeTopic({ topic, missing, published, replaced, raised }: TopicReport, dryRun: boolean): string {
  if (raised) {
    const work = dryRun
      ? `emptied, and filled again with up to ${counted(raised.events, 'event')}`
      : `${number(published)} records published`;
    return `${topic}: from ${raised.from} to ${raised.to} partitions; ${work}`;
  }
  return [
    `${topic}: ${number(missing)} events were missing`,
    ...(dryRun ? [] : [`${number(published)} records published`]),
    ...(replaced.length > 0 ? [`written to since the loss, so filled anew: partition ${replaced.join(', ')}`] : []),
  ].join('; ');
}

function describeConsumer({ group, action, since }: ConsumerReport): string {
  if (action === 'rebuilt') return `${group}: is built again from the whole log`;
  return `${group}: reads again from ${since === new Date(0).toISOString() ? 'the beginning' : since}`;
}

function firstOf(lines: string[], all: number): string[] {
  const shown = lines.slice(0, MAX_NAMED);
  return all > shown.length ? [...shown, `and ${number(all - shown.length)} more; --json names up to 1,000`] : shown;
}

function section(title: string, lines: string[]): string[] {
  return lines.length > 0 ? [title, ...lines.map((line) => `  ${line}`)] : [];
}

function counted(count: number, noun: string): string {
  return `${number(count)} ${noun}${count === 1 ? '' : 's'}`;
}

function number(value: number): string {
  return value.toLocaleString('en');
}
