import { spawnSync } from 'node:child_process';
import { chmodSync, globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export const ROOT = path.resolve(import.meta.dirname, '../..');

/** The project that `global-setup.js` has installed. Tests read it, and write elsewhere. */
const SHARED = String(process.env['TRADEWIND_TEST_PROJECT']);

/** A project outside of this repository that packages are installed in. */
export class InstallFolder {
  readonly #top = mkdtempSync('/var/tmp/tradewind-elsewhere-');
  /** The folder in which commands run and files are written. */
  folder = this.#top;
  readonly env: NodeJS.ProcessEnv = { ...process.env, NODE_OPTIONS: '' };

  constructor() {
    chmodSync(this.folder, 0o755);
    this.write('package.json', JSON.stringify({ type: 'module' }));
  }

  /** Stands in for `npm install`, with the packages that are installed once for all tests. */
  useSharedInstall(): this {
    symlinkSync(path.join(SHARED, 'node_modules'), path.join(this.folder, 'node_modules'));
    return this;
  }

  /**
   * Runs the installed `tradewind new`, and continues in the new project.
   * @returns what the command printed
   */
  createProject(name: string): string {
    const printed = this.run(path.join(SHARED, 'node_modules/.bin/tradewind'), 'new', name);
    this.enter(name);
    return printed;
  }

  enter(name: string): void {
    this.folder = path.join(this.folder, name);
  }

  read(file: string): string {
    return readFileSync(path.join(this.folder, file), 'utf8');
  }

  write(file: string, text: string): void {
    writeFileSync(path.join(this.folder, file), text);
  }

  /** Returns the tarballs in the folder whose names match, as `install` takes them. */
  tarballs(pattern: string): string[] {
    return globSync(`${pattern}.tgz`, { cwd: this.folder }).map((file) => `./${file}`);
  }

  install(...args: string[]): void {
    this.run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error', ...args);
  }

  /**
   * Runs a program in the project.
   * @returns its output.
   * @throws Error with that output if the exit code is not 0
   */
  run(program: string, ...args: string[]): string {
    const { status, stdout, stderr, error } = this.spawn(program, args);
    if (status !== 0)
      throw error ?? new Error(`${[program, ...args].join(' ')} ended with ${status}:\n${stdout}${stderr}`);
    return stdout;
  }

  /** Returns the first line of each error that the compiler finds. */
  typeErrors(...args: string[]): string[] {
    const compiler = path.join(ROOT, 'node_modules/typescript/bin/tsc');
    const { status, stdout, stderr } = this.spawn(process.execPath, [compiler, '--noEmit', ...args]);
    if (status !== 0 && stdout === '') throw new Error(`the compiler failed: ${stderr}`);
    return stdout.split('\n').filter((line) => /^\S/.test(line));
  }

  remove(): void {
    rmSync(this.#top, { recursive: true });
  }

  spawn(program: string, args: string[]) {
    return spawnSync(program, args, { cwd: this.folder, encoding: 'utf8', env: this.env });
  }
}
