import type { Clock } from '@tradewind/chassis/clock.ts';
import { hideCredentials } from '@tradewind/chassis/private-texts.ts';
import { UNCAUGHT } from '@tradewind/chassis/system/log-uncaught.ts';
import type { LogEntry } from '@tradewind/chassis/system/logger.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { escapeControls } from '../loader/escape-controls.ts';
import { describeAt, shortenPaths } from '../loader/faults/describe-fault.ts';
import { findOrigin } from '../loader/faults/find-location.ts';

const HOLD_BACK_MS = 30_000;
const MAX_LENGTH = 500;
const TOLD_BY_COMMAND = ['did not start', UNCAUGHT];

const TOLD_AS_LOGGED = [
  'declaration-doubtful',
  'program-unavailable',
  'source-unavailable',
  'worker-probing',
  'command-set-aside',
  'command-missing',
];
/** Entries with these codes are told as logged too, and count as repeats if they agree in this field. */
const TOLD_FOR_EACH = new Map([
  ['worker-overdue', 'worker'],
  ['worker-lease-lost', 'worker'],
  ['worker-key-missing', 'worker'],
  ['step-timed-out', 'step'],
]);

interface Fault {
  /** The fault's identity. Faults of one service with the same key count as repeats. */
  key: string;
  text: string;
}

/**
 * Picks the log entries that a system's author must see: errors of their code, parked records and failed compensations.
 * Each is printed as one line, and its repeats go only to the log for half a minute.
 */
export function createFaultLines(
  say: (line: string) => void,
  clock: Pick<Clock, 'elapsed'>,
): (entry: LogEntry) => void {
  /** When each fault was last printed, oldest first. */
  const told = new Map<string, number>();
  return (entry) => {
    const fault = toFault(entry);
    if (!fault) return;
    const now = clock.elapsed();
    for (const [key, at] of told) {
      if (now - at < HOLD_BACK_MS) break;
      told.delete(key);
    }
    const { service = 'platform' } = entry;
    const key = `${service} ${fault.key}`;
    if (told.has(key)) return;
    told.set(key, now);
    const line = `${service}: ${hideCredentials(fault.text)}`;
    say(escapeControls(line.length > MAX_LENGTH ? `${line.slice(0, MAX_LENGTH)}…` : line));
  };
}

function toFault(entry: LogEntry): Fault | undefined {
  const field = (name: string) => String(entry.fields[name]);
  if (entry.fields['code'] === 'compensation-failed')
    return {
      key: `compensation ${field('step')}`,
      text: `the compensation of ${field('step')} failed for ${field('correlation_id')}, and its saga waits to be resumed: ${field('detail')}`,
    };
  if (TOLD_AS_LOGGED.includes(field('code'))) return { key: entry.message, text: entry.message };
  const each = TOLD_FOR_EACH.get(field('code'));
  if (each) return { key: `${field('code')} ${field(each)}`, text: entry.message };
  if (entry.message.startsWith('a record is parked'))
    return {
      key: `parked ${field('group')} ${field('code')}`,
      text: `${field('type')} of ${field('key')} is parked, see GET /parked/${field('group')}: ${field('reason').split('\n')[0]}`,
    };
  return toErrorFault(entry);
}

function toErrorFault(entry: LogEntry): Fault | undefined {
  const { err } = entry.fields;
  // An outage is not a bug in the code, and the command itself reports what ends it.
  if (err === undefined || (err instanceof CodedError && err.canRetry) || TOLD_BY_COMMAND.includes(entry.message))
    return;
  const { place, caller } = { ...findOrigin(err) };
  const handling = describeHandling(entry);
  if (!place && !handling) return undefined;
  const what = handling ?? entry.message;
  const text = `${what}: ${describeAt(place, err)}${describeCaller(caller)}`;
  return { key: place ? `${what} ${place}` : text, text };
}

function describeCaller(caller: string | undefined): string {
  return caller ? shortenPaths(` (called from ${caller})`) : '';
}

/**
 * Describes the failed handler that a log entry reports; undefined for other entries. Such a failure is the user's even
 * if the stack has none of their files, as when a handler's result fits no schema.
 */
function describeHandling({ message, fields: { queue, group } }: LogEntry): string | undefined {
  switch (message) {
    case 'a request failed unexpectedly':
      return 'a request failed with 500';
    case 'task not done':
      return `a task of ${String(queue)} failed (\`tradewind status\` shows what waits)`;
    case 'a record was not handled':
      return `${String(group)} failed on an event`;
    default:
      return undefined;
  }
}
