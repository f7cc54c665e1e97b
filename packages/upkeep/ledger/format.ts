import { describePrincipal } from '@tradewind/messages/principal.ts';
import { verdictOf, type InvariantResult, type CheckResult } from './check-result.ts';

const SHOWN = 3;

/** Formats a check's result: one line per invariant, the summary, and the conclusion, without a final line break. */
export function formatCheckResult(result: CheckResult): string {
  const width = Math.max(...result.invariants.map((each) => each.name.length));
  const judged = Math.max(...result.invariants.map((each) => counted(each).length));
  return [...result.invariants.map((each) => line(each, width, judged)), '', ...formatRemarks(result)]
    .map(printable)
    .join('\n');
}

/** Returns the lines of a report that follow the invariants. The last is the conclusion. */
export function formatRemarks(result: CheckResult): string[] {
  return [...result.summary, ...actionsByHand(result), ...notes(result), ...omissions(result), conclusion(result)];
}

function line(invariant: InvariantResult, width: number, judged: number): string {
  const { holds, name, inFlight, waiting, says, breaches } = invariant;
  const start = `${holds ? '✓' : '✗'} ${name.padEnd(width)}  ${counted(invariant).padStart(judged)}`;
  const counts = Object.entries({ 'in flight': inFlight, waiting, acknowledged: breaches.acknowledged }).flatMap(
    ([what, count]) => (count ? [`${what} ${number(count)}`] : []),
  );
  return [start, holds ? says : broken(invariant), ...counts].join('  ');
}

function actionsByHand({ byHand: { count, latest } = { count: 0, latest: [] } }: CheckResult): string[] {
  const lines = latest
    .slice(0, SHOWN)
    .map(
      ({ subject, by, what, at, reason }) =>
        `By hand: ${subject}: ${describePrincipal(by)} has ${what} at ${at}: ${reason}`,
    );
  return count > SHOWN ? [...new Set(lines), `By hand: ${formatCount(count, 'actions')} in all.`] : [...new Set(lines)];
}

function notes({ acknowledgedBreaches: count, reading }: CheckResult): string[] {
  const lines = count ? [`Acknowledged: ${formatBreaches(count)} (tradewind ledger acknowledgements).`] : [];
  if (reading?.kind === 'full') lines.push(`Everything was read, since ${reading.why}.`);
  if (reading?.kind === 'continued')
    lines.push(
      `Continued from the check of ${reading.since}. Older data that was changed in place shows only in a full check; the last was at ${reading.lastFull}.`,
    );
  return lines;
}

function omissions({ unchecked, notCaughtUp, alsoRunning, invariants }: CheckResult): string[] {
  const about = (names: string[] | undefined, say: (listed: string) => string) =>
    names?.length ? [say(names.join(', '))] : [];
  const leftOut = formatCount(unchecked?.invariants ?? 0, 'invariants');
  return [
    ...invariants.flatMap(({ name, caveat }) => (caveat ? `The check of ${name} is not whole: ${caveat}.` : [])),
    ...about(unchecked?.services, (names) => `Not checked, since they are external: the stores of ${names}.`),
    ...about(unchecked?.reasons, (why) => `Not checked: ${leftOut} of yours, since ${why}.`),
    ...about(notCaughtUp, (why) => `Some keys do not hold yet. They count as in flight, since ${why}.`),
    ...about(alsoRunning?.services, (names) => `Not checked, though they run here: ${names}.`),
    ...about(
      alsoRunning?.files,
      (files) => `Not checked: ${files}, which processes run. To check it, set TRADEWIND_SYSTEM to its path.`,
    ),
  ];
}

/** Formats a count such as `1 breach` or `1,200 breaches`. */
export function formatBreaches(count: number): string {
  return `${number(count)} ${count === 1 ? 'breach' : 'breaches'}`;
}

function counted({ judged, of }: InvariantResult): string {
  return formatCount(judged, of);
}

/** Formats a count with its noun, such as `1 stream` or `1,200 streams`. */
export function formatCount(count: number, plural: string): string {
  return `${number(count)} ${count === 1 ? plural.replace(/s$/, '') : plural}`;
}

function broken({ breaches: { count, first } }: InvariantResult): string {
  const shown = first
    .slice(0, SHOWN)
    .map(({ subject, detail }) => `${subject}: ${detail}`)
    .join('; ');
  const more = count > SHOWN ? `; and ${number(count - SHOWN)} more` : '';
  return `${formatBreaches(count)}: ${shown}${more}`;
}

/** Returns the report's summary lines for a system whose audits provide none. */
export function defaultSummary({ duplicatesDelivered, parkedRecords }: CheckResult): string[] {
  return [
    `Duplicates delivered: ${number(duplicatesDelivered)}.`,
    ...parkedRecords.map((each) => formatParked(each, 'keys', `tradewind parked list --group ${each.group}`)),
  ];
}

/**
 * Formats the report's line about a group's parked records.
 * @param keysAre what the records' keys name, in the plural.
 * @param listedBy how a user can list the records.
 */
export function formatParked(
  { group, keys, records }: CheckResult['parkedRecords'][number],
  keysAre = 'keys',
  listedBy = 'tradewind parked list',
): string {
  return `Parked by ${group}: ${formatCount(records, 'records')} of ${formatCount(keys, keysAre)}, in flight until redriven (${listedBy}).`;
}

function conclusion(result: CheckResult): string {
  const verdict = verdictOf(result);
  if (verdict === 'broken')
    return `The ledger is broken: ${result.invariants
      .filter((each) => !each.holds)
      .map((each) => each.name)
      .join(', ')}.`;
  return `The ledger ${verdict}${verdict === 'holds' ? '' : '; the rest is in flight'}.`;
}

function number(value: number): string {
  return value.toLocaleString('en-US');
}

/** Escapes keys and details from stored data, which must neither begin a line nor control the terminal. */
function printable(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, (character) => {
    const code = character.charCodeAt(0).toString(16);
    return code.length > 2 ? `\\u${code.padStart(4, '0')}` : `\\x${code.padStart(2, '0')}`;
  });
}
