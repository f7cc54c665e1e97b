import { PLANTED_BUG } from '../faults/poison-records.ts';
import { CommitTeller, type Versioned } from './commits.ts';
import { firstLineOf, formatSpan, formatValue, shorten } from './format.ts';
import type { CallMoment, CommitMoment, Moment, RequestMoment } from './moment.ts';

/** The name of the column that all visitors share in a sequence diagram. */
export const USERS = 'users';

/** One line of a failure report, with what the sequence diagram draws for it. */
export interface StoryLine {
  /** Virtual time since the run began, without its jumps. */
  atMs: number;
  kind: Moment['kind'];
  who: string;
  text: string;
  /** Whether the line only shows commands being sent, which a later line names together with their answers. */
  isMinor?: boolean;
  /** Whether the line shows a distinct change, and must not be merged with lines of the same text. */
  isUnique?: boolean;
  /** How often the line was repeated, if more than once. */
  times?: number;
  drawn: ({ from: string; to: string; label: string } | { over: string | undefined; note: string })[];
}

export interface StoryOptions {
  /** Whether to show reads. They change nothing, so they are shown only if a visit checked their responses. */
  withReads: boolean;
  /** The place in the user's code that an error came from, as `file:line`. */
  locate(error: unknown): string | undefined;
}

type Told = Omit<StoryLine, 'atMs' | 'kind'>;

/**
 * Turns the moments of a run into a failure report with the declared names. Repeated lines are merged, with a
 * count.
 */
export function tellStory(
  system: Versioned,
  moments: readonly ({ atMs: number } & Moment)[],
  options: StoryOptions,
): StoryLine[] {
  const commits = new CommitTeller(system);
  const lines: StoryLine[] = [];
  let jumpedMs = 0;
  /** The length of the jumps since the last line of another kind. They are told as one. */
  let inARowMs = 0;
  for (const moment of moments) {
    const atMs = moment.atMs - jumpedMs;
    if (moment.kind === 'skip') {
      jumpedMs += moment.ms;
      inARowMs = moment.ms + (lines.at(-1)?.kind === 'skip' && lines.pop() ? inARowMs : 0);
      lines.push({ atMs, kind: 'skip', ...toNote('time', undefined, `${formatSpan(inARowMs)} pass`) });
      continue;
    }
    const told = withVersion(tellMoment(moment, commits, options), moment);
    if (!told) continue;
    const same = findRepeated(lines, told, moment.kind);
    if (same) same.times = (same.times ?? 1) + 1;
    else lines.push({ atMs, kind: moment.kind, ...told });
  }
  return lines;
}

/**
 * Finds a recent identical line to merge with. Requests and stored events are never merged, nor is a line moved before
 * a request.
 */
function findRepeated(lines: StoryLine[], told: Told, kind: Moment['kind']): StoryLine | undefined {
  if (told.isUnique) return undefined;
  const recent = lines.slice(Math.max(lines.findLastIndex((line) => line.isUnique) + 1, lines.length - 4));
  const same = recent.filter(({ who, text }) => who === told.who && text === told.text);
  // A port call is merged only from its third time on, since a second call is often the bug being reported.
  return kind === 'call' && same.length < 2 ? undefined : same.at(-1);
}

function tellMoment(
  moment: Exclude<Moment, { kind: 'skip' }>,
  commits: CommitTeller,
  { withReads, locate }: StoryOptions,
): Told | undefined {
  switch (moment.kind) {
    case 'request':
      commits.noteRequest(moment);
      return withReads || moment.method !== 'GET' ? tellRequest(moment) : undefined;
    case 'commit':
      return tellCommit(moment, commits);
    case 'call':
      return tellCall(moment);
    case 'fault':
    case 'release':
    case 'form':
      return toNote(moment.kind, moment.service, moment.text);
    case 'error':
      return tellError(moment.who, moment.error, locate(moment.error));
  }
}

/** Adds the version that has acted, during a release. */
function withVersion(told: Told | undefined, moment: Moment): Told | undefined {
  if (!told || !('version' in moment) || !moment.version) return told;
  const mark = `(${moment.version})`;
  const drawn = told.drawn.map((each) =>
    'note' in each ? { ...each, note: `${mark} ${each.note}` } : { ...each, label: `${mark} ${each.label}` },
  );
  return { ...told, who: `${told.who} ${mark}`, drawn };
}

function tellError(who: string, error: unknown, place: string | undefined): Told | undefined {
  const message = shorten(firstLineOf(error), 160);
  const text = `throws${place === undefined ? '' : ` at ${place}`}: ${message}`;
  return message.includes(PLANTED_BUG) ? undefined : toNote(who, who, text);
}

function toNote(who: string, over: string | undefined, text: string): Told {
  return { who, text, drawn: [{ over, note: text }] };
}

function tellRequest({
  who,
  service,
  method,
  path,
  body,
  isAsOperator,
  answer: { status, code },
}: RequestMoment): Told {
  const sent = Object.keys(body).length > 0 ? ` ${formatValue(body, 140)}` : '';
  const text = `${method} ${path}${sent}${isAsOperator ? ' as an operator' : ''} → ${status ?? 'no answer'}${typeof code === 'string' ? ` ${code}` : ''}`;
  return { who, text, isUnique: method !== 'GET', drawn: [{ from: USERS, to: service, label: `${who}: ${text}` }] };
}

function tellCommit(moment: CommitMoment, commits: CommitTeller): Told | undefined {
  const { service } = moment;
  const { about, answers, happened, sends, hasOwnEvents } = commits.tell(moment);
  if (happened.length + sends.length === 0) return undefined;
  const events = happened.join(', ');
  const outcome = answers ? `${answers.name} → ${events}` : events;
  const sent = sends.length > 0 ? `sends ${sends.map(({ name }) => name).join(', ')}` : '';
  const label = `${about}: ${events}`;
  const shown = answers ? { from: service, to: answers.from, label } : { over: service, note: label };
  return {
    who: service,
    isMinor: happened.length === 0,
    isUnique: hasOwnEvents,
    text: `${about}: ${[outcome, sent].filter(Boolean).join('; ')}${moment.isShared ? ' (same commit)' : ''}`,
    drawn: [
      ...(events ? [shown] : []),
      ...sends.map(({ name, to }) => ({ from: service, to, label: `${about}: ${name}` })),
    ],
  };
}

function tellCall({ service, port, method, args, result }: CallMoment): Told {
  const label = `${method}(${args}) ${result}`.trimEnd();
  return { who: service, text: `${port}.${label}`, drawn: [{ from: service, to: `${port} (port)`, label }] };
}
