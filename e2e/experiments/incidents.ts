import { launchBrowser } from '../../test/harness/browser.ts';
import { experiment, report } from '../../test/bed/experiment.ts';
import { readChoice } from '../../test/bed/settings.ts';
import { openInn } from '../../test/console/incidents/inn.ts';
import { findAndCure, PLANTED } from '../../test/console/incidents/planted.ts';

// Plants six incidents, one after the other. The console's first page must name each alone, and lead to its cure.

const topology = readChoice('TOPOLOGY', 'serve', 'compose');

await experiment(async (bed) => {
  const inn = await openInn(bed, topology);
  const browser = await launchBrowser();
  bed.defer(() => browser.close());
  const page = await browser.newPage();
  await page.goto(inn.link);
  for (const planted of PLANTED) {
    const clicks = await findAndCure(inn, page, planted);
    const cure = clicks === 0 ? 'it has passed with its cause' : `cured by ${clicks} clicks`;
    report(planted.mark, { holds: clicks <= 2, says: `named on the first page; ${cure}` });
  }
});
