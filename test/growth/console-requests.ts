import { launchBrowser } from '../harness/browser.ts';
import { visitConsole } from '../console/visit.ts';
import { LodgeBed } from './lodge-bed.ts';

/** The address of no page, at which the console shows only its frame. */
export const FRAME = 'frame';

/** Opens the console in a browser. @returns the pages of its menu, and the requests that each address adds to the frame's */
export async function recordConsole(addresses: string[]) {
  const bed = new LodgeBed('console');
  await bed.open().then(() => bed.addNamed());
  const { origin, token } = bed;
  const requests = new Map<string, Set<string>>();
  const menu: string[] = [];
  const browser = await launchBrowser();
  bed.defer(() => browser.close());
  await visitConsole(browser, `${origin}/console#secret=${token}&/${FRAME}`, async (page) => {
    for (const link of await page.getByRole('navigation').getByRole('link').all())
      menu.push(String(await link.getAttribute('href')).replace('#/', ''));
    for (const address of new Set([FRAME, ...addresses])) {
      await page.goto('about:blank');
      const own = new Set<string>();
      page.removeAllListeners('request');
      page.on('request', (request) => own.add(request.url().slice(origin.length)));
      await page.goto(`${origin}/console#/${address}`);
      await page.getByRole('link', { name: 'lodge' }).waitFor();
      if (address === 'ledger') await page.getByRole('main').getByRole('button').click();
      // A page has asked for all that it shows when a round of the frame's poll brings no new request.
      for (let known = 0; known < own.size; await page.waitForResponse('**/api/status')) known = own.size;
      requests.set(address, new Set([...own].filter((each) => !requests.get(FRAME)?.has(each))));
    }
  }).finally(() => bed.close());
  return { menu, requests };
}
