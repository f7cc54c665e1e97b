import type { Bed } from '../../test/bed/bed.ts';
import { experiment } from '../../test/bed/experiment.ts';
import { readNumber, readParts, readChoice, refuse } from '../../test/bed/settings.ts';
import { compileCache } from '../../test/harness/compile-cache.ts';
import { openKindSite } from '../kind/harness/restore-site.ts';
import type { Case } from '../restore/case.ts';
import { composeCases, embeddedCases, kindCases } from '../restore/cases.ts';
import { openComposeSite } from '../restore/compose.ts';
import { drillAll } from '../restore/drill-all.ts';
import { openEmbeddedSite } from '../restore/embedded.ts';
import type { Site } from '../restore/site.ts';

// Restores a running shop's databases from backups under load, and recovers them.

/** Plays the cases that ONLY names, or all, one after the other on one platform. */
function play<S extends Pick<Site, 'folder'>>(
  open: (bed: Bed) => Promise<S>,
  cases: Case<S>[],
  perSecond = readNumber('LOAD', 5),
) {
  const chosen = readParts(cases.map(({ name }) => name)).map((name) => cases.find((each) => each.name === name)!);
  return experiment(async (bed) => {
    const site = await open(bed).catch((error: Error) => bed.close().then(() => refuse(error.message)));
    await drillAll(site, chosen, perSecond);
  });
}

// The services' processes start again in each case.
Object.assign(process.env, compileCache);
const topology = readChoice('TOPOLOGY', 'embedded', 'compose', 'kind');
if (topology === 'embedded') await play(openEmbeddedSite, embeddedCases);
if (topology === 'compose') await play(openComposeSite, composeCases);
// The clients' retries pile up while a cluster's pods stop and start, and all pass through one port-forward.
if (topology === 'kind') await play(openKindSite, kindCases, readNumber('LOAD', 1));
