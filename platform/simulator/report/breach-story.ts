import type { Breach } from '@tradewind/simulation/checks/breach.ts';
import { sentenceOf } from '@tradewind/simulation/checks/invariants.ts';
import { firstLineOf, shorten } from '@tradewind/simulation/story/format.ts';
import type { StoryLine } from '@tradewind/simulation/story/story.ts';
import type { Shrunk } from '../threads/messages.ts';
import { untilBreach } from './trace-of.ts';

/** The report of a breach, as shown in the terminal and on an HTML page. */
export interface BreachStory {
  title: string;
  lines: StoryLine[];
  /** The violation that the final check found. */
  finding: string;
  replay: string;
}

const MAX_LINES = 80;

export function toBreachStory(seed: number, { breach, story }: Shrunk, replay: string): BreachStory {
  return { title: `Seed ${seed} breaks "${sentenceOf(breach)}"`, lines: story, finding: findingOf(breach), replay };
}

/** Names a breach in one line, for the time until its story is ready. */
export function nameBreach(seed: number, breach: Breach): string {
  return `seed ${seed} has a breach of "${sentenceOf(breach)}": ${shorten(findingOf(breach), 200)}`;
}

function findingOf({ subject, detail }: Breach): string {
  return [subject, shorten(firstLineOf(detail), 600)].filter(Boolean).join(': ');
}

/**
 * Formats a breach for the terminal. If the scenario has no story (a readable account of the run), the run's plan and
 * the end of its trace are shown instead.
 * @param page the file with the story's diagram.
 */
export function formatBreach({ title, lines, finding, replay }: BreachStory, shrunk: Shrunk, page?: string): string[] {
  const width = Math.max(0, ...lines.map(({ who }) => who.length));
  const told = lines
    .filter(({ isMinor }) => !isMinor)
    .map((line) => `${formatInstant(line.atMs).padStart(8)}  ${line.who.padEnd(width)}  ${withTimes(line.text, line)}`);
  const body = told.length > 0 ? told : [...shrunk.plan, ...untilBreach(shrunk.breach, shrunk.trace).slice(-40)];
  const cut = `  … ${body.length - MAX_LINES} more lines, which the page has …`;
  return [
    `${title}:`,
    ...(body.length > MAX_LINES ? body.toSpliced(MAX_LINES / 2, body.length - MAX_LINES, cut) : body),
    ...(shrunk.leftOut.length > 0
      ? [`Left out, as they have no part in the breach: ${shorten(shrunk.leftOut.join(', '), 100)}`]
      : []),
    `Wrong:  ${finding}`,
    `Replay: ${replay}`,
    ...(page === undefined ? [] : [`Drawn:  ${page}`]),
  ];
}

export function formatInstant(ms: number): string {
  return `${(ms / 1_000).toFixed(2)} s`;
}

export function withTimes(text: string, { times }: Pick<StoryLine, 'times'>): string {
  return times === undefined ? text : `${text} (${times} times)`;
}
