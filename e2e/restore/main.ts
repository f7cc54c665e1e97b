import { rmSync } from 'node:fs';
import { readWholeNumber } from '@tradewind/host/read-whole-number.ts';
import { compileCache } from '../../test/compile-cache.ts';
import { openKindSite } from '../kind/harness/restore-site.ts';
import type { Case, Outcome } from './case.ts';
import { composeCases, embeddedCases, kindCases } from './cases.ts';
import { openComposeSite } from './compose.ts';
import { drill } from './drill.ts';
import { openEmbeddedSite } from './embedded.ts';
import type { Site } from './site.ts';
import { formatOutcomes, formatVerdict, showSteps } from './table.ts';

// The script of `make e2e-restore`: it restores a running shop's databases from backups under load, and recovers them.

/** Plays the cases that ONLY names, or all, one after the other on one platform. @returns the exit code */
async function play<S extends Pick<Site, 'folder' | 'close'>>(
  open: () => Promise<S>,
  cases: Case<S>[],
  perSecond = readWholeNumber(process.env, 'LOAD', { fallback: 5, low: 1, high: 1_000 }),
): Promise<number> {
  const chosen = choose(cases, process.env.ONLY);
  const site = await open();
  const outcomes: Outcome[] = [];
  try {
    for (const each of chosen) {
      const say = showSteps(each.name);
      const outcome = await drill(site, each, { perSecond, say });
      outcomes.push(outcome);
      say(formatVerdict(outcome));
      if (outcome.problems.length > 0) break; // The damage would fail each later case too.
    }
  } finally {
    await site.close();
  }
  console.log(`\n${formatOutcomes(outcomes)}`);
  const wentWell = outcomes.every(({ problems }) => problems.length === 0);
  if (wentWell) rmSync(site.folder, { recursive: true });
  else console.log(`\nThe logs are in ${site.folder}.`);
  return wentWell ? 0 : 1;
}

function choose<S>(cases: Case<S>[], only: string | undefined): Case<S>[] {
  if (!only) return cases;
  return only.split(',').map((name) => {
    const found = cases.find((each) => each.name === name);
    if (found) return found;
    throw new Error(`ONLY takes ${cases.map((each) => each.name).join(', ')}; not ${JSON.stringify(name)}`);
  });
}

async function playTopology(topology: string): Promise<number> {
  if (topology === 'embedded') return play(openEmbeddedSite, embeddedCases);
  if (topology === 'compose') return play(openComposeSite, composeCases);
  // The clients' retries pile up while a cluster's pods stop and start, and all pass through one port-forward.
  if (topology === 'kind')
    return play(openKindSite, kindCases, readWholeNumber(process.env, 'LOAD', { fallback: 1, low: 1, high: 1_000 }));
  throw new Error(`TOPOLOGY must be embedded, compose or kind, not ${JSON.stringify(topology)}`);
}

// The services' processes start again in each case.
Object.assign(process.env, compileCache);
process.exit(
  await playTopology(process.env.TOPOLOGY || 'embedded').catch((error: Error) => {
    console.error(error.message);
    return 2;
  }),
);
