import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { INTERRUPTED, UserError, writeResult, type CommandContext } from '../terminal.ts';

interface Options {
  name?: string;
  watch?: true;
  json?: true;
}

const HOOKS = path.resolve(import.meta.dirname, '../../node/hooks.js');
const PRELOAD = new URL('test-preload.ts', import.meta.url).href;
const TEST_FILES = '**/*.test.{ts,mts,js,mjs}';

/** `tradewind test`: runs `node --test` on a Node.js that can run the project, whichever the machine has. */
export function runTests(program: Command, context: CommandContext): void {
  addCommand(program, 'test [paths...]', {
    summary: "run your project's tests with node:test",
    description: `Runs node --test on the Node.js that Tradewind runs on, which reads TypeScript. A folder stands for its ${TEST_FILES}; the default is the current one.`,
    examples: ['test', 'test rooms.test.ts --name "is refused"', 'test --watch'],
    exits: { 0: 'all passed', 1: 'a test failed' },
  })
    .option('--name <pattern>', 'only the tests whose names match this regular expression')
    .option('--watch', 'run them again when a file is saved')
    .action(async (paths: string[], { name, watch, json }: Options) => {
      const files = (paths.length > 0 ? paths : ['.']).flatMap(findTests);
      const args = [
        ...[
          '--disable-warning=ExperimentalWarning',
          '--require',
          HOOKS,
          '--import',
          PRELOAD,
          '--test',
          '--test-reporter=spec',
        ],
        ...(name === undefined ? [] : [`--test-name-pattern=${name}`]),
        ...(watch ? ['--watch'] : []),
      ];
      const interrupted = context.interrupted();
      const child = spawn(process.execPath, [...args, ...files], {
        env: context.env,
        stdio: ['inherit', json ? process.stderr : 'inherit', 'inherit'],
      });
      interrupted.addEventListener('abort', () => child.kill('SIGINT'));
      const [code] = (await once(child, 'exit')) as [number | null];
      if (interrupted.aborted) return context.exit(INTERRUPTED);
      if (json) writeResult(context, json, { passed: code === 0, files }, () => '');
      context.exit(code === 0 ? 0 : 1);
    });
}

/**
 * Finds the project's test files.
 * @throws UserError if there are none, where Node.js would report success
 */
function findTests(given: string): string[] {
  const found = statSync(given, { throwIfNoEntry: false });
  if (!found) throw new UserError(`there is no file or folder ${JSON.stringify(given)}`);
  if (!found.isDirectory()) return [path.resolve(given)];
  const files = globSync(TEST_FILES, { cwd: given, exclude: ['**/node_modules/**'] });
  if (files.length === 0) throw new UserError(`${path.resolve(given)} has no test: name a file like rooms.test.ts`);
  return files.sort().map((file) => path.resolve(given, file));
}
