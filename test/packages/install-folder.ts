import { spawnSync } from 'node:child_process';
import { chmodSync, globSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';

export const ROOT = path.resolve(import.meta.dirname, '../..');

/** A project outside of this repository that packages are installed in. */
export class InstallFolder {
  readonly folder = mkdtempSync('/var/tmp/tradewind-elsewhere-');
  readonly env = { ...process.env, NODE_OPTIONS: '' };

  constructor() {
    chmodSync(this.folder, 0o755);
    this.write('package.json', JSON.stringify({ type: 'module' }));
  }

  write(file: string, text: string): void {
    writeFileSync(path.join(this.folder, file), text);
  }

  /** The tarballs in the folder whose names match, as `install` takes them. */
  tarballs(pattern: string): string[] {
    return globSync(`${pattern}.tgz`, { cwd: this.folder }).map((file) => `./${file}`);
  }

  install(...args: string[]): void {
    this.run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error', ...args);
  }

  /** @returns what it printed. @throws Error with that when it ends with another code than 0 */
  run(program: string, ...args: string[]): string {
    const { status, stdout, stderr, error } = this.#spawn(program, args);
    if (status !== 0)
      throw error ?? new Error(`${[program, ...args].join(' ')} ended with ${status}:\n${stdout}${stderr}`);
    return stdout;
  }

  /** The first line of each error that the compiler finds. */
  typeErrors(...args: string[]): string[] {
    const compiler = path.join(ROOT, 'node_modules/typescript/bin/tsc');
    const { status, stdout, stderr } = this.#spawn(process.execPath, [compiler, '--noEmit', ...args]);
    if (status !== 0 && stdout === '') throw new Error(`the compiler failed: ${stderr}`);
    return stdout.split('\n').filter((line) => /^\S/.test(line));
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }

  #spawn(program: string, args: string[]) {
    return spawnSync(program, args, { cwd: this.folder, encoding: 'utf8', env: this.env });
  }
}
