import { setTimeout as sleep } from 'node:timers/promises';
import { dashboards, readQueries } from './dashboard.ts';
import type { ObservedPlatform } from './observed-platform.ts';

const queries = dashboards.flatMap(readQueries);
const WITHIN = { withinMs: 20_000, everyMs: 250 };

/** Finds the panels whose query returns no series, however long the test waits. */
export async function findSilentPanels({ query }: ObservedPlatform): Promise<string[]> {
  let silent = queries;
  for (
    const until = Date.now() + WITHIN.withinMs;
    silent.length > 0 && Date.now() < until;
    await sleep(WITHIN.everyMs)
  ) {
    const found = await Promise.all(silent.map(({ expression }) => query(expression)));
    silent = silent.filter((_, at) => found[at]?.length === 0);
  }
  return silent.map(({ panel, legend, expression }) => `${panel} (${legend}): ${expression}`);
}
