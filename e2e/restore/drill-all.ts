import type { Case, Outcome } from './case.ts';
import { drill } from './drill.ts';
import type { Site } from './site.ts';
import { formatOutcomes, formatVerdict, showSteps } from './table.ts';

/** Plays cases one after the other, and prints their outcomes. A case with a problem fails the experiment. */
export async function drillAll<S extends Pick<Site, 'folder'>>(site: S, cases: Case<S>[], perSecond: number) {
  const outcomes: Outcome[] = [];
  for (const each of cases) {
    const say = showSteps(each.name);
    const outcome = await drill(site, each, { perSecond, say });
    outcomes.push(outcome);
    say(formatVerdict(outcome));
    if (outcome.problems.length > 0) break; // The damage would fail each later case too.
  }
  console.log(`\n${formatOutcomes(outcomes)}`);
  if (outcomes.some(({ problems }) => problems.length > 0)) process.exitCode = 1;
}
