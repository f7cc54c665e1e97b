import { globSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { experiment, judgeLedger, report } from '../../test/bed/experiment.ts';
import { installProject } from '../../test/bed/install.ts';
import { launch } from '../../test/bed/launch.ts';
import type { Project } from '../../test/bed/project.ts';
import type { RunningSystem } from '../../test/bed/running-system.ts';
import { readNumber, readChoice } from '../../test/bed/settings.ts';
import { edit, releases } from '../../test/planted-bugs/releases.ts';
import { Buyers } from '../tickets/buyers.ts';

// Rolls releases of examples/tickets out and back under load, with no command of an operator: e2e/README.md.

const topology = readChoice('TOPOLOGY', 'serve', 'compose');
const perSecond = readNumber('LOAD', 3);
const BETWEEN_RELEASES_MS = 4_000;
const SEQUENCE = ['prepared', 'first', 'prepared', 'written', 'prepared', 'written', 'unprepared'] as const;

/** Counts the warnings and errors that all processes have logged, by their texts. */
function countComplaints(tickets: Project): Map<string, number> {
  const files = globSync(['../output.log', '.tradewind/logs/*'], { cwd: tickets.folder });
  const logged = files.map((file) => tickets.read(file)).join('\n');
  const lines = logged.split('\n').filter((line) => /^\{"level":[456]0,/.test(line));
  const texts = lines.map((line) => (JSON.parse(line) as { msg: string }).msg);
  return new Map([...Map.groupBy(texts, (text) => text)].map(([text, all]) => [text, all.length]));
}

async function release(system: RunningSystem, name: (typeof SEQUENCE)[number], buyers: Buyers): Promise<void> {
  const before = countComplaints(system.project);
  system.project.copyExample('tickets');
  if (name !== 'first') edit(system.project.folder, releases[name]);
  await system.roll();
  await sleep(BETWEEN_RELEASES_MS);
  console.log(`The release "${name}" runs, with ${buyers.orders.length} orders accepted.`);
  for (const [text, count] of countComplaints(system.project))
    if (count > (before.get(text) ?? 0)) console.log(`    ${count - (before.get(text) ?? 0)} × ${text.slice(0, 160)}`);
}

await experiment(async (bed) => {
  const tickets = await installProject(bed, { example: 'tickets' });
  const system = await launch(tickets, topology, { processes: 2 });
  const buyers = new Buyers(await system.connect());
  const stopLoad = buyers.start(perSecond);
  await sleep(BETWEEN_RELEASES_MS);
  for (const name of SEQUENCE) await release(system, name, buyers);
  await stopLoad();
  report(topology, await buyers.judge());
  report('rows', await buyers.judgeRows());
  report('ledger', await judgeLedger(tickets, buyers.orders));
  for (const lot of ['parked', 'dead-letters']) {
    const says = await tickets.judge(lot, 'list');
    report(lot, { holds: /^(Nothing|No |There is no )/.test(says), says });
  }
});
