import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { chooseLinted, chooseTests, type Targets } from './choose.ts';
import { findBase, listChanged, listFiles } from './git.ts';
import { findReachedTests, type ReachedTest } from './reach.ts';
import { findReferences, MODULE, type References } from './references.ts';

interface Check {
  name: string;
  command: string[];
}

const ROOT = path.join(import.meta.dirname, '../..');
const ALL = process.env.ALL === '1';
/** The folders that `npm run lint:imports` checks. */
const CRUISED = /^(packages|services|platform|examples|operator|test|e2e|charts|bench|compat)\//;
const TARGETS = { quick: 'make test', slow: 'make test-slow', scenarios: 'make test-scenarios' };

const say = (line: string) => void process.stdout.write(`${line}\n`);
const npm = (script: string, ...args: string[]) => ['npm', 'run', '--silent', script, '--', ...args];
const readJson = <Value>(file: string) => JSON.parse(readFileSync(path.join(ROOT, file), 'utf8')) as Value;

function read(file: string): string {
  const place = path.join(ROOT, file);
  return statSync(place, { throwIfNoEntry: false })?.isFile() ? readFileSync(place, 'utf8') : '';
}

/** Reads the names of the workspaces and of the public modules. */
function readNames(): Map<string, string> {
  const { workspaces } = readJson<{ workspaces: string[] }>('package.json');
  const manifests = workspaces.flatMap((folders) => globSync(`${folders}/package.json`, { cwd: ROOT }));
  return new Map([
    ...manifests.map((file) => [readJson<{ name: string }>(file).name, path.dirname(file)] as const),
    ...Object.entries(readJson<Record<string, string>>('platform/library/public-modules.json')),
  ]);
}

function listTests(target: keyof Targets): Set<string> {
  const args = ['--config', `test/jest/${target}.config.js`, '--listTests', '--json'];
  const files = JSON.parse(execFileSync('jest', args, { cwd: ROOT, encoding: 'utf8' })) as string[];
  return new Set(files.map((file) => path.relative(ROOT, file)));
}

/** Types, dead code and generated files are checked as a whole, since any module can break them. */
function planLint(changed: string[], files: Set<string>, references: References): Check[] {
  const modules = changed.filter((file) => MODULE.test(file) && files.has(file));
  const linted = chooseLinted(changed, files, references, ALL);
  const hasCode = changed.some((file) => MODULE.test(file) || /\.json$/.test(file));
  const forFiles = (name: string, command: string[], chosen: string[], settings: RegExp): Check[] => {
    if (changed.some((file) => settings.test(file))) return [{ name, command: npm(`lint:${name}`) }];
    return chosen.length > 0 ? [{ name, command: [...command, ...chosen] }] : [];
  };
  const cruised = linted.filter((file) => CRUISED.test(file));
  return [
    ...forFiles('format', ['prettier', '--check'], modules, /^(\.prettierignore|package\.json)$/),
    ...(hasCode ? ['types', 'unused'] : []).map((name) => ({ name, command: npm(`lint:${name}`) })),
    ...forFiles('rules', ['eslint', '--no-warn-ignored'], linted, /^eslint\.config\.js$/),
    ...forFiles('imports', ['depcruise'], cruised, /^\.dependency-cruiser\./),
    { name: 'generated', command: npm('lint:generated') },
  ];
}

function planTests(chosen: string[], targets: Targets): Check[] {
  const scenarios = chosen.filter((file) => targets.scenarios.has(file));
  const others = chosen.filter((file) => !targets.scenarios.has(file));
  const plan = (name: string, config: string, files: string[]) =>
    files.length > 0 ? [{ name, command: npm('test', '--config', config, '--runTestsByPath', ...files) }] : [];
  return [
    ...plan('tests', 'test/jest/shared-modules/config.js', others),
    ...plan('scenarios', 'test/jest/scenarios.config.js', scenarios),
  ];
}

/**
 * Runs checks one after another, and returns the names of those that failed.
 * @param output `held` prints a check's output only if it fails, so that it does not mix with that of the tests.
 */
async function run(checks: Check[], output: 'shown' | 'held'): Promise<string[]> {
  const failed: string[] = [];
  for (const { name, command } of checks) {
    const [program = '', ...args] = command;
    const began = performance.now();
    const env = { ...process.env, NODE_COMPILE_CACHE: path.join(ROOT, '.cache/lint/code') };
    const child = spawn(program, args, { cwd: ROOT, env, stdio: output === 'held' ? 'pipe' : 'inherit' });
    const said = Promise.all([child.stdout, child.stderr].flatMap((stream) => (stream ? [text(stream)] : [])));
    const [code] = (await once(child, 'close')) as [number | null];
    if (code !== 0) {
      failed.push(name);
      process.stdout.write((await said).join(''));
    }
    say(`── ${code === 0 ? 'ok' : 'FAILED'}: ${name} (${Math.round((performance.now() - began) / 1_000)} s)`);
  }
  return failed;
}

function reportLeftOut(reached: ReachedTest[], chosen: string[], targets: Targets): void {
  const left = reached.filter(({ file }) => !chosen.includes(file));
  const counts = Object.entries(TARGETS)
    .map(([key, target]) => ({
      target,
      count: left.filter(({ file }) => targets[key as keyof Targets].has(file)).length,
    }))
    .filter(({ count }) => count > 0)
    .map(({ target, count }) => `${count} of \`${target}\``);
  if (counts.length > 0) say(`Test files that the change also reaches: ${counts.join(', ')}. ALL=1 runs them too.`);
  const isElsewhere = (file: string) => !Object.values(targets).some((files: Set<string>) => files.has(file));
  const elsewhere = left.filter(({ file, steps }) => steps <= 1 && isElsewhere(file)).map(({ file }) => file);
  if (elsewhere.length > 0)
    say(`Near the change, but for the longer checks of CONTRIBUTING.md: ${elsewhere.join(' ')}`);
}

async function checkChange(base: string): Promise<number> {
  const changed = listChanged(ROOT, base);
  if (changed.length === 0) {
    say(`Nothing differs from ${base.slice(0, 9)}. BASE=HEAD~1 checks the last commit.`);
    return 0;
  }
  const files = listFiles(ROOT);
  const references = findReferences({ files: [...new Set([...files, ...changed])], read, names: readNames() });
  const reached = findReachedTests(changed, files, references);
  const targets = { quick: listTests('quick'), slow: listTests('slow'), scenarios: listTests('scenarios') };
  const chosen = chooseTests(reached, targets, ALL);
  say(`Files that differ from ${base.slice(0, 9)}: ${changed.length}. Test files to run: ${chosen.length}.`);
  const lanes = [run(planLint(changed, new Set(files), references), 'held'), run(planTests(chosen, targets), 'shown')];
  const failed = (await Promise.all(lanes)).flat();
  reportLeftOut(reached, chosen, targets);
  say(failed.length > 0 ? `Failed: ${failed.join(', ')}.` : 'All checks passed.');
  return failed.length > 0 ? 1 : 0;
}

function findBaseOrExit(): string {
  try {
    return findBase(ROOT, process.env.BASE);
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n`);
    return process.exit(2);
  }
}

process.exitCode = await checkChange(findBaseOrExit());
