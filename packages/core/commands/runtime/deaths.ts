import { backoffMs } from '@tradewind/chassis/backoff.ts';
import { HEARTBEAT_LASTS_MS } from '../../parts/runtime/process-registry.ts';

// This file decides whether a command kills its processes. A call that began and never ended counts as a death.

/** After this many deaths, a command is a suspect. A process runs one suspect at a time, which counts as running alone. */
const DEATHS_OF_A_SUSPECT = 2;
/** After this many deaths while it ran alone, a command is set aside. Only the last of these calls stops all other work. */
const DEATHS_ALONE = 3;
/**
 * For each death alone, the next process must have lived this long without the command. Processes that die anyway then
 * convict no command, and the other work has that much time between two deaths.
 */
const LIFE_FOR_EACH_DEATH_MS = 15_000;
/** A suspect keeps other calls out for this long at most. It doubles with each further death, for a call that kills slowly. */
const ALONE_MS = { first: 30_000, longest: 1_800_000 };

/** A command is set aside once this many processes were replaced because its call hung. It needs no trial, since its fault is known. */
const MOST_HANGS = DEATHS_OF_A_SUSPECT + DEATHS_ALONE;

/** The code of the log line, and the beginning of the dead letter's reason. */
export const SET_ASIDE = 'command-set-aside';

/** When each process began a call, in epoch milliseconds by the process's id. */
type Begins = Record<string, number>;

/** A message as it was delivered. `time` tells it from the other copies of its command. */
export interface Copy {
  id: string;
  time: string;
  redelivered: boolean;
}

/** What a receipt keeps of calls that never ended, besides its `runners`. */
export interface Deaths {
  /** The calls for a compensation, which has no `runners`. They are recorded once a delivery has come back unsettled. */
  undoing?: Begins | undefined;
  /** The calls that ran alone in their process. */
  alone?: Begins | undefined;
  /** The processes that do not count: they stopped in order, or a later call has ended without harm. */
  excused?: string[] | undefined;
  /** How many processes were replaced because a call hung. */
  hangs?: number | undefined;
  /** The message that has become the dead letter. */
  setAside?: Pick<Copy, 'id' | 'time'> | undefined;
}

export type Verdict =
  | { type: 'run' }
  /** It is too early to tell whether a process has died, or whether this one would live without the command. */
  | { type: 'wait'; ms: number }
  | { type: 'run-alone'; forMs: number; stopsOthers: boolean }
  | { type: 'set-aside' };

/** The process that is about to call. */
export interface Judge {
  process: string;
  now: number;
  livedMs: number;
  /** The other processes that are alive and have slow calls. */
  busy: string[];
}

/** Whether a call began so lately that its process may not have sent a heartbeat yet. A time far ahead comes from a wrong clock. */
export function isRecent(at: number, now: number): boolean {
  return Math.abs(now - at) < HEARTBEAT_LASTS_MS;
}

/** Whether the calls that have not ended are enough for a suspicion, so that the heartbeats must be read. */
export function mayBeSuspect(begins: Begins, deaths: Deaths, process: string): boolean {
  return unended(begins, deaths, process).length >= DEATHS_OF_A_SUSPECT;
}

export function hasHungTooOften({ hangs = 0 }: Deaths = {}): boolean {
  return hangs >= MOST_HANGS;
}

/** @param begins the `runners` of a command, or the `undoing` of a compensation */
export function judge(begins: Begins, deaths: Deaths, { process, now, livedMs, busy }: Judge): Verdict {
  const isAlive = ([other]: [string, number]) => busy.includes(other);
  const silent = unended(begins, deaths, process).filter((each) => !isAlive(each));
  if (silent.length < DEATHS_OF_A_SUSPECT) return { type: 'run' };
  const alone = unended(deaths.alone ?? {}, deaths, process);
  const waits = [...silent, ...alone].map(([, at]) => (isRecent(at, now) ? at + HEARTBEAT_LASTS_MS - now : 0));
  const unsureMs = Math.max(...waits, alone.some(isAlive) ? HEARTBEAT_LASTS_MS : 0);
  if (unsureMs > 0) return { type: 'wait', ms: unsureMs };
  if (alone.length >= DEATHS_ALONE) return { type: 'set-aside' };
  const tooYoungMs = alone.length * LIFE_FOR_EACH_DEATH_MS - livedMs;
  if (tooYoungMs > 0) return { type: 'wait', ms: tooYoungMs };
  const forMs = backoffMs(silent.length - DEATHS_OF_A_SUSPECT, ALONE_MS.first, ALONE_MS.longest);
  return { type: 'run-alone', forMs, stopsOthers: alone.length >= DEATHS_ALONE - 1 };
}

/**
 * Tells what a delivery of a command that is set aside is. A redrive delivers the dead letter as if it had never been tried.
 * If that message comes back unsettled instead, its process has died before it became a dead letter.
 */
export function classifyCopy({ id, time }: Pick<Copy, 'id' | 'time'>, copy: Copy): 'other' | 'unsettled' | 'redriven' {
  if (copy.id !== id || copy.time !== time) return 'other';
  return copy.redelivered ? 'unsettled' : 'redriven';
}

/** A redriven command gets one more call alone. If that process dies too, the command is set aside again. */
export function afterRedrive(deaths: Deaths, process: string): Deaths {
  const alone = unended(deaths.alone ?? {}, deaths, process).slice(1 - DEATHS_ALONE);
  const hangs = deaths.hangs && Math.min(deaths.hangs, MOST_HANGS - 1);
  return { ...deaths, alone: Object.fromEntries(alone), hangs, setAside: undefined };
}

/** Returns the deaths without a call of this process that has ended, or that no longer runs alone. */
export function without(deaths: Deaths, field: 'alone' | 'undoing', process: string): Deaths {
  return {
    ...deaths,
    [field]: Object.fromEntries(Object.entries(deaths[field] ?? {}).filter(([id]) => id !== process)),
  };
}

/** Says why a command is set aside, and what an operator can do. */
export function explainSettingAside(commandId: string, deaths: Deaths | undefined): string {
  const why = hasHungTooOften(deaths)
    ? `${MOST_HANGS} processes were replaced because its call did not return. Let its worker pass the signal on`
    : `${DEATHS_ALONE} processes have died or frozen while it was their only suspect, and the last ran no other call. ` +
      'Look for a lack of memory, a crash or an endless loop in its worker';
  return (
    `the command ${commandId} is set aside, since ${why}. Then redrive this dead letter, ` +
    'or end its step by hand. No other copy of the command runs meanwhile'
  );
}

function unended(begins: Begins, { excused = [] }: Deaths, process: string): [string, number][] {
  return Object.entries(begins).filter(([other]) => other !== process && !excused.includes(other));
}
