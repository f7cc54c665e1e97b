import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { readWholeNumber } from '@tradewind/run/os/read-whole-number.ts';
import { lockDataFolder } from '@tradewind/run/running-system/data-folder.ts';
import shop from '../../system.ts';
import { crashRounds } from './rounds.ts';

/**
 * The script of `make demo-crash`. It exits with 0 if the ledger holds, 1 for a breach or a lost order, and 2 if it
 * could not run.
 */
const say = (line: string) => void process.stdout.write(`${line}\n`);
try {
  const { env } = process;
  const rounds = readWholeNumber(env, 'ROUNDS', { fallback: 12, low: 1, high: 10_000 });
  const seed = readWholeNumber(env, 'SEED', { fallback: Date.now() % 1_000_000, low: 0, high: 2 ** 31 });
  const port = readWholeNumber(env, 'PORT', { fallback: 8090, low: 1, high: 65_535 });
  const data = path.join(path.resolve(env.DATA || '.tradewind'), 'crash');
  lockDataFolder(data, shop.name).release(); // Taking the lock fails while a platform runs on this folder.
  rmSync(data, { recursive: true });
  mkdirSync(data);
  say(`demo-crash: ${rounds} rounds, SEED=${seed}, data in ${data}`);
  process.exitCode = (await crashRounds({ rounds, seed, port, data, random: seededRandom(seed), say })) ? 0 : 1;
} catch (error) {
  process.stderr.write(`demo-crash: ${errorMessage(error)}\n`);
  process.exitCode = 2;
}
