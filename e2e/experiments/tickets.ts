import { setTimeout as sleep } from 'node:timers/promises';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import { readNumber, readChoice } from '../../test/bed/settings.ts';
import { Buyers } from '../tickets/buyers.ts';

// Runs examples/tickets from the tarball, kills it with SIGKILL under load, and asks the ledger: e2e/README.md.

const topology = readChoice('TOPOLOGY', 'embedded', 'compose', 'serve');
const perSecond = readNumber('LOAD', 5);
const VICTIMS = ['shows', 'billing', 'sales', 'customers', 'office', 'shows'];
const BETWEEN_KILLS_MS = 5_000;

await experiment(async (bed) => {
  const tickets = await installProject(bed, { example: 'tickets' });
  const system = await launch(tickets, topology);
  const buyers = new Buyers(await system.connect());
  const stopLoad = buyers.start(perSecond);
  for (const service of VICTIMS) {
    await sleep(BETWEEN_KILLS_MS);
    await system.kill(service);
    console.log(`Killed the process of ${service}, with ${buyers.orders.length} orders accepted.`);
  }
  await stopLoad();
  report(topology, await buyers.judge());
  report('ledger', await judgeLedger(tickets, buyers.orders));
});
