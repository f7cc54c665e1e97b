import { expect, test } from '@jest/globals';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { forEachConcurrently } from '@tradewind/client/for-each-concurrently.ts';
import * as fc from 'fast-check';
import { isInstalled } from '../harness/describe-with.ts';
import { SEARCH_TIMEOUT_MS, searchRuns } from './runs.ts';
import { listStatements, play, type Case } from './silence/play.ts';

const LEVELS = ['read committed', 'repeatable read', 'serializable'];
/** A case mostly waits, so several are played at once, each on a database of its own. */
const AT_ONCE = 10;
const IS_LONG = Boolean(process.env['EXPLORE']);

/** Every run has these: an append, a migration under its lock, and a transaction of the work queue. */
const ALWAYS = [/write_appends/, /^select pg_advisory_lock/i, /\*\/ select pg_advisory_xact_lock\(0, 0\)/];

async function listCases(isPooled: boolean): Promise<Case[]> {
  const statements = await listStatements({ isolation: 'repeatable read', isPooled });
  return statements.flatMap((statement): Case[] => [
    ...LEVELS.map((isolation) => ({ isolation, isPooled, statement, cut: 'after' as const })),
    // Only a statement with parameters ends with a message of its own.
    ...(IS_LONG && statement.includes('$0')
      ? [{ isolation: 'serializable', isPooled, statement, cut: 'within' as const }]
      : []),
  ]);
}

test(
  'when a process falls silent at a statement, its locks end and a second process goes on',
  async () => {
    const all = [...(await listCases(false)), ...(IS_LONG && isInstalled('pgbouncer') ? await listCases(true) : [])];
    const { numRuns, seed } = searchRuns({ quick: 1, long: all.length });
    const size = Math.min(numRuns, all.length);
    const [drawn = []] = await fc.sample(fc.shuffledSubarray(all, { minLength: size, maxLength: size }), {
      seed,
      numRuns: 1,
    });
    const fixed = ALWAYS.flatMap(
      (text) => all.find((each) => each.isolation === 'repeatable read' && text.test(each.statement)) ?? [],
    );
    expect(fixed).toHaveLength(ALWAYS.length);
    const failures: object[] = [];
    const cases = new Set([...fixed, ...drawn]);
    let played = 0;
    await forEachConcurrently(cases, AT_ONCE, async (each) => {
      try {
        if (await play(each)) played += 1;
      } catch (error) {
        failures.push({ ...each, seed, statement: each.statement.slice(0, 300), error: errorMessage(error) });
        if (IS_LONG) process.stderr.write(`${JSON.stringify(failures.at(-1))}\n`);
      }
    });
    if (IS_LONG)
      process.stderr.write(
        `seed ${seed}: ${played} of ${cases.size} cases came to their statement and passed; ${all.length} exist\n`,
      );
    expect(failures).toEqual([]);
    expect(played).toBeGreaterThanOrEqual(ALWAYS.length);
  },
  SEARCH_TIMEOUT_MS,
);
