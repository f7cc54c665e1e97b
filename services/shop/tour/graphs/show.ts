import { watch, type Stage } from '../stage.ts';
import { drawLines, type Line } from './lines.ts';
import type { Panel } from './panel.ts';

/** What a step promises to show in one panel. */
export interface Graph {
  /** The name of the dashboard's file, and the title of its panel. */
  panel: [dashboard: string, title: string];
  /** Chooses the lines by their legends. Default: all. */
  only?: RegExp;
  promise: string;
  isKept(lines: Line[]): boolean;
}

/** A rate needs four scrapes to fall after its cause has ended. */
const CATCH_UP_SECONDS = 45;

/** Draws a graph from a time until now, once it shows what it should or has had the time to. @returns whether it does */
export async function showGraph(stage: Stage, graph: Graph, panel: Panel, sinceMs: number): Promise<boolean> {
  const { prometheus, progress } = stage;
  const read = async () =>
    (await prometheus.readLines(panel, sinceMs)).filter(({ name }) => graph.only?.test(name) ?? true);
  let lines = await read();
  if (!graph.isKept(lines))
    await watch(stage, { title: 'scraping', seconds: CATCH_UP_SECONDS }, async () => {
      lines = await read();
      return { text: `waiting for the panel ${panel.title}`, isDone: graph.isKept(lines) };
    });
  const isKept = graph.isKept(lines);
  progress.say(`\n${panel.title}, one bar for every ${panel.scrapeSeconds} s`);
  for (const row of drawLines(lines, panel.unit)) progress.say(`  ${row}`);
  progress.say(isKept ? `✓ ${graph.promise}` : `✗ The graph does not show this: ${graph.promise}`);
  return isKept;
}
