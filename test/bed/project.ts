import { spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Launched, type Ended } from '@tradewind/run/os/launch.ts';
import type { CheckResult } from '@tradewind/upkeep/ledger/check-result.ts';
import { compileCache } from '../harness/compile-cache.ts';
import type { Bed } from './bed.ts';
import { commandOf, ROOT, type Version } from './versions.ts';

const ENDS_WITHIN_MS = 1_800_000;

interface ProjectOptions {
  /** Further variables of each program in the project. */
  env?: NodeJS.ProcessEnv;
  /** Runs the command of this checkout, and not an installed one. The settings of the caller's shell do not reach it. */
  checkout?: Version;
}

/** A user's folder, and the shell in which they run programs there. */
export class Project {
  readonly bed: Bed;
  folder: string;
  /** The shell's variables. A launch adds those by which commands find the system. */
  readonly env: NodeJS.ProcessEnv;
  /** The program `tradewind`. */
  readonly command: string;
  readonly #checkout: Version | undefined;

  /** @param folder is resolved against the bed's folder, and created if it is missing */
  constructor(bed: Bed, folder: string, { env, checkout }: ProjectOptions = {}) {
    const { PATH, HOME, TMPDIR } = process.env;
    const inherited = checkout ? { PATH, HOME, TMPDIR, ...compileCache } : process.env;
    this.bed = bed;
    this.folder = path.resolve(bed.folder, folder);
    this.env = { ...inherited, NODE_OPTIONS: '', SCARF_ANALYTICS: 'false', ...env };
    this.command = checkout ? commandOf(checkout) : 'node_modules/.bin/tradewind';
    this.#checkout = checkout;
    mkdirSync(this.folder, { recursive: true });
  }

  /** Opens another shell in the same folder, with further variables. */
  with(env: NodeJS.ProcessEnv = {}): Project {
    return new Project(this.bed, this.folder, { env: { ...this.env, ...env }, checkout: this.#checkout });
  }

  path(...names: string[]): string {
    return path.resolve(this.folder, ...names);
  }

  read(file: string): string {
    return readFileSync(this.path(file), 'utf8');
  }

  write(file: string, text: string): void {
    mkdirSync(path.dirname(this.path(file)), { recursive: true });
    writeFileSync(this.path(file), text);
  }

  install(...args: string[]): void {
    this.runSync('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error', ...args);
  }

  /** Copies the files of one of a checkout's examples, and installs what its README asks for. */
  copyExample(name: string, root = ROOT): void {
    const cwd = path.join(root, 'examples', name);
    const read = (file: string) => readFileSync(path.join(cwd, file), 'utf8');
    // An example may borrow files of examples/files. They come to lie beside its own.
    const borrowed = /examples\/(files\/\{\S+\}\.ts) /.exec(read('README.md'))?.slice(1) ?? [];
    for (const file of globSync(borrowed, { cwd: path.dirname(cwd) }))
      this.write(path.basename(file), read(`../${file}`));
    for (const file of globSync(['*.ts', 'migrations/*'], { cwd }))
      this.write(file, read(file).replaceAll("from '../files/", "from './"));
    const [, packages, first = ''] =
      /^ +npm install (?:--save-exact )?(([\w@/-]+)@\d.*)$/m.exec(read('README.md')) ?? [];
    if (packages && !existsSync(this.path('node_modules', first))) this.install(...packages.split(' '));
  }

  /** Starts a program, which is stopped with the bed at the latest. */
  launch(program: string, ...args: string[]): Launched {
    const launched = new Launched(program, args, { cwd: this.folder, env: this.env });
    this.bed.defer(() => launched.stop());
    return launched;
  }

  /** Starts a command of `tradewind`. */
  start(...args: string[]): Launched {
    return this.launch(this.command, ...args);
  }

  /** Runs a program to its end. @returns its trimmed output @throws Error with its output unless the exit code is 0 */
  async run(program: string, ...args: string[]): Promise<string> {
    const { code, out, err } = await endOf(this.launch(program, ...args));
    if (code !== 0) throw toFailure([program, ...args], code, out + err);
    return out.trim();
  }

  /** Is like `run`, but blocks this thread, and leaves the output as it is. */
  runSync(program: string, ...args: string[]): string {
    const { status, stdout, stderr, error } = this.spawn(program, args);
    if (status !== 0) throw error ?? toFailure([program, ...args], status, stdout + stderr);
    return stdout;
  }

  /** Runs a program that may fail, and blocks this thread meanwhile. */
  spawn(program: string, args: string[]) {
    return spawnSync(program, args, { cwd: this.folder, encoding: 'utf8', env: this.env });
  }

  /** Runs a command of `tradewind`, which must succeed. */
  tradewind(...args: string[]): Promise<string> {
    return this.run(this.command, ...args);
  }

  /** Runs a command of `tradewind` whose exit codes 1 and 3 are verdicts, and no failures. */
  async judge(...args: string[]): Promise<string> {
    const { code, out, err } = await endOf(this.start(...args));
    if (![0, 1, 3].includes(code ?? -1)) throw toFailure(['tradewind', ...args], code, out + err);
    return out.trim();
  }

  /** Checks the ledger once nothing is in flight, or after `wait`. @param acknowledged the ids that must exist */
  async checkLedger(acknowledged: Iterable<string> = [], wait = '120s'): Promise<CheckResult> {
    const file = path.join(this.bed.folder, 'acknowledged.txt');
    writeFileSync(file, [...acknowledged].join('\n'));
    const printed = await this.judge('ledger', 'check', '--json', '--wait', wait, '--acknowledged', file);
    return JSON.parse(printed) as CheckResult;
  }
}

/** Waits for the end of a program, and stops one that hangs. */
export function endOf(launched: Launched): Promise<Ended> {
  const late = setTimeout(() => launched.child.kill(), ENDS_WITHIN_MS);
  return launched.ended.finally(() => clearTimeout(late));
}

function toFailure(words: string[], code: number | null, output: string): Error {
  return new Error(`${words.join(' ')} ended with ${code}:\n${output}`);
}
