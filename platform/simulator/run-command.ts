import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { OutlastedOutage } from '@tradewind/core/sagas/outages.ts';
import { describePartners } from '@tradewind/core/systems/partners.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import { formatBreach, toBreachStory } from './report/breach-story.ts';
import { drawPage } from './report/page.ts';
import { traceOf } from './report/trace-of.ts';
import { formatEscapes, formatUnrepeatable } from './report/unrepeatable.ts';
import { outagesIn, simulateSeed, simulateSeeds, type SimulateOptions, type Verdict } from './simulate.ts';
import type { Examined } from './threads/messages.ts';

interface OneSeed {
  seed: number;
  /** The saga or aggregate whose port calls are shown. */
  about?: string | undefined;
  /** The file that all port calls are written to. */
  trace?: string | undefined;
  /** The file that the records of the log are written to. */
  log?: string | undefined;
}

export interface CommandOptions extends SimulateOptions {
  seeds: { from: number; count: number } | OneSeed;
  /** The file that a breach is drawn in. Default: a temporary one. */
  page?: string | undefined;
  statistics?: boolean | undefined;
  replayCommand(seed: number): string;
}

/** The report that `tradewind simulate --json` prints. */
export interface SimulationReport {
  holds: boolean;
  /** The number of seeds that were played. */
  seeds: number;
  /** How often each route answered with each status (`POST /rooms 200`), and each event was stored (`rooms.Added`). */
  seen: Record<string, number>;
  /** What is no breach, but probably a mistake, such as a state that cannot be stored. */
  warnings: string[];
  /** The projections, queries and workers whose SQL was not run; absent if there are none. */
  unplayed?: string[];
  /** The external services whose place a stand-in has taken; absent if the system has none. */
  stoodInFor?: readonly string[] | undefined;
  /** How long an outage each saga outlasts, by its declaration. */
  outages: OutlastedOutage[];
  /** The failure report as the terminal shows it, if a seed has a breach. */
  story?: string;
  breach?: { seed: number; invariant: string; subject: string; detail: string; replay: string; page?: string };
}

/**
 * Runs the seeds that `tradewind simulate` asks for, and writes its output files.
 * @throws Error in one line if it cannot be played
 */
export async function runCommand(options: CommandOptions): Promise<{ report: SimulationReport; lines: string[] }> {
  const { seeds } = options;
  const { verdict, seen, warnings, unplayed, stoodInFor, outages, count, before, clean } = await ('seed' in seeds
    ? playOne(seeds, options)
    : playMany(seeds, options));
  const { story, breach } = tell(verdict, options);
  const holds = verdict.type === 'holds';
  const told = !holds && { story: story.map(escapeControls).join('\n') };
  const left = unplayed.length > 0 && { unplayed };
  const ofSql = left ? [`not played, since a simulation runs no SQL: ${unplayed.join(', ')}`] : [];
  const lines = [
    ...before,
    ...describePartners({ stoodInFor }),
    ...ofSql,
    ...warnings.map((each) => `warning: ${each}`),
    ...(holds ? [clean] : story),
  ].map(escapeControls);
  return {
    report: { holds, seeds: count, seen, warnings, outages, stoodInFor, ...left, ...told, ...(breach && { breach }) },
    lines,
  };
}

interface Played extends Pick<SimulationReport, 'seen' | 'warnings' | 'outages' | 'stoodInFor'> {
  verdict: Verdict;
  unplayed: string[];
  count: number;
  /** The lines of output that are printed before the verdict. */
  before: string[];
  /** The verdict to print if no seed has a breach. */
  clean: string;
}

async function playOne(one: OneSeed, options: CommandOptions): Promise<Played> {
  const { verdict, examined } = await simulateSeed(one.seed, options);
  const { seen = {}, warnings = [], unplayed = [], log = [], stoodInFor } = examined[0]?.outcome ?? {};
  if (one.log !== undefined) writeFileSync(one.log, log.map((record) => `${JSON.stringify(record)}\n`).join(''));
  return {
    verdict,
    seen,
    warnings: [...new Set(warnings)],
    unplayed,
    stoodInFor,
    outages: outagesIn(examined),
    count: 1,
    before: describeSeed(examined, one),
    clean: 'no breach',
  };
}

async function playMany(seeds: { from: number; count: number }, options: CommandOptions): Promise<Played> {
  const { verdict, summary } = await simulateSeeds(seeds, options);
  const { seeds: count, seen } = summary;
  const overview = ['holds', 'never'].includes(verdict.type) ? summary.overview() : [];
  const before = options.statistics ? summary.statistics() : overview;
  return {
    verdict,
    seen: Object.fromEntries(seen),
    warnings: [...summary.warnings],
    unplayed: [...summary.unplayed],
    stoodInFor: summary.stoodInFor,
    outages: summary.outages,
    count,
    before,
    clean: `${count} ${count === 1 ? 'seed' : 'seeds'}, no breach`,
  };
}

function tell(verdict: Verdict, options: CommandOptions): { story: string[] } & Pick<SimulationReport, 'breach'> {
  if (verdict.type === 'escapes') return { story: formatEscapes(verdict.escapes) };
  if (verdict.type === 'unrepeatable') return { story: formatUnrepeatable(verdict) };
  if (verdict.type === 'never')
    return {
      story: verdict.sentences.map((says) => `In no seed "${says}": play more seeds, or let a visit get there.`),
    };
  const shrunk = verdict.type === 'breach' && verdict.examined.shrunk;
  if (!shrunk) return { story: [] };
  const { seed } = verdict;
  const { invariant, subject, detail } = shrunk.breach;
  const story = toBreachStory(seed, shrunk, options.replayCommand(seed));
  const page = story.lines.length > 0 ? writePage(drawPage(story), seed, options.page) : undefined;
  return {
    story: formatBreach(story, shrunk, page && pathToFileURL(page).href),
    breach: { seed, invariant, subject, detail, replay: story.replay, ...(page && { page }) },
  };
}

/** Writes the diagram's page. If there is no temporary folder, the story is still reported, without a page. */
function writePage(html: string, seed: number, given: string | undefined): string | undefined {
  try {
    const file = given ?? path.join(mkdtempSync(path.join(tmpdir(), 'tradewind-')), `seed-${seed}.html`);
    writeFileSync(file, html);
    return path.resolve(file);
  } catch (error) {
    if (given === undefined) return undefined;
    throw error;
  }
}

function describeSeed(examined: Examined[], { about, trace }: OneSeed) {
  const list = (all: Record<string, number>) => Object.entries(all).map(([what, times]) => `${what} ${times}`);
  const lines = examined.flatMap(({ outcome }) => outcome.lines ?? []);
  if (trace !== undefined) writeFileSync(trace, `${lines.join('\n')}\n`);
  const ofOne = about === undefined ? [] : traceOf(about, lines);
  return [
    ...examined.flatMap(({ scenario, outcome: { seed, counts, faults, simulatedMs, hash } }) => [
      `${scenario} of seed ${seed}: ${list(counts).join(', ')}, ${(simulatedMs / 1_000).toFixed(1)} s simulated, trace ${hash}`,
      `faults: ${list(faults).join(', ')}`,
    ]),
    ...(about === undefined
      ? []
      : [ofOne.length === 0 ? `the trace has nothing of ${about}` : `the trace of ${about}:`, ...ofOne]),
  ];
}
