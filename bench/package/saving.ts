import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Launched } from '@tradewind/run/os/launch.ts';
import { findFreePorts } from '@tradewind/run/os/ports.ts';
import { COMMAND, type Shell } from './timing.ts';

/** The time in which a developer makes the next change. Both sides may prepare for it meanwhile. */
const BETWEEN_SAVES_MS = 3_000;

/** The project's two services, and a third with a route that answers with the saved word. */
const OURS = `import { contract, route, service, system, z } from 'tradewind';
const read = () => ({ status: 200, body: 'WORD' });
const word = route('GET', '/word', { roles: [], answers: { 200: z.string() }, read });
export default system('saved', { services: ['./accounts.ts', './transfers.ts', service(contract('words'), [word])] });
`;

const DBOS = `import { createServer } from 'node:http';
import { DBOS } from '@dbos-inc/dbos-sdk';
DBOS.registerWorkflow(() => DBOS.runStep(async () => 'WORD', { name: 'say' }), { name: 'saying' });
DBOS.setConfig({ name: 'saved', systemDatabaseUrl: process.env.DATABASE_URL, logLevel: 'error' });
await DBOS.launch();
createServer((_, response) => response.end('WORD')).listen(Number(process.env.PORT), '127.0.0.1');
`;

/** Times how long after a save each side answers with the new code, in milliseconds. The sides take turns. */
export async function timeSaves(shells: Record<'ours' | 'dbos', Shell>, runs: number) {
  const [port = 0, otherPort = 0] = await findFreePorts(2);
  const sides = {
    ours: watch(shells.ours, OURS, port, [COMMAND, 'start', '--dev', '--watch']),
    dbos: watch(shells.dbos, DBOS, otherPort, [process.execPath, '--watch']),
  };
  const times = { ours: [] as number[], dbos: [] as number[] };
  try {
    await Promise.all([sides.ours.started, sides.dbos.started]);
    for (let run = 1; run <= runs; run += 1)
      for (const name of ['ours', 'dbos'] as const) {
        await sleep(BETWEEN_SAVES_MS);
        times[name].push(await sides[name].save(`word ${run}`));
      }
    return times;
  } finally {
    await Promise.all([sides.ours.stop(), sides.dbos.stop()]);
  }
}

function watch({ cwd, env }: Shell, source: string, port: number, [command = '', ...args]: string[]) {
  // The file is JavaScript, and hidden, so that `tsc` leaves it out.
  const file = path.join(cwd, '.saved.js');
  const write = (word: string) => writeFileSync(file, source.replaceAll('WORD', word));
  write('first');
  const program = new Launched(command, [...args, file], { cwd, env: { ...env, PORT: String(port) } });
  const ask = () => fetch(`http://127.0.0.1:${port}/word`).then((response) => response.text());
  const answers = (word: string) => program.waitUntil(word, async () => (await ask().catch(() => '')).includes(word));
  return {
    started: answers('first'),
    async save(word: string): Promise<number> {
      const begun = performance.now();
      write(word);
      await answers(word);
      return performance.now() - begun;
    },
    stop: () => (program.child.kill(), program.ended),
  };
}
