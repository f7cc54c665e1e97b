import { globSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { Bed } from '../bed/bed.ts';
import { launch } from '../bed/launch.ts';
import { Project } from '../bed/project.ts';
import type { EmbeddedSystem } from '../bed/topologies/embedded.ts';
import { ROOT } from '../bed/versions.ts';

/** The project that `global-setup.js` has installed. Tests read it, and write elsewhere. */
const SHARED = String(process.env['TRADEWIND_TEST_PROJECT']);

/** A project on a bed of its own, which can use the installation that these tests share. */
export class InstallFolder extends Project {
  constructor() {
    super(new Bed('elsewhere'), '.');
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
    const printed = this.runSync(path.join(SHARED, 'node_modules/.bin/tradewind'), 'new', name);
    this.enter(name);
    return printed;
  }

  enter(name: string): void {
    this.folder = path.join(this.folder, name);
  }

  /** Returns the tarballs in the folder whose names match, as `install` takes them. */
  tarballs(pattern: string): string[] {
    return globSync(`${pattern}.tgz`, { cwd: this.folder }).map((file) => `./${file}`);
  }

  /** Returns the first line of each error that the compiler finds. */
  typeErrors(...args: string[]): string[] {
    const compiler = path.join(ROOT, 'node_modules/@typescript/native/bin/tsc');
    const { status, stdout, stderr } = this.spawn(process.execPath, [
      compiler,
      '--noEmit',
      '--pretty',
      'false',
      ...args,
    ]);
    if (status !== 0 && stdout === '') throw new Error(`the compiler failed: ${stderr}`);
    return stdout.split('\n').filter((line) => /^\S/.test(line));
  }

  /** Starts a file's system, on a data folder of its own. */
  launchFile(file: string, ...flags: string[]): Promise<EmbeddedSystem> {
    return launch(this.with(), 'embedded', { args: [file, ...flags], data: `data-of-${path.parse(file).name}` });
  }

  /** Runs `npm start` until it serves. @returns a function that stops it, as Ctrl-C in its terminal does */
  async npmStart(manager = 'npm'): Promise<() => Promise<void>> {
    const system = await launch(this.with(), 'embedded', { command: [manager, 'start'], isWrapped: true });
    return () => system.close();
  }

  remove(): Promise<void> {
    return this.bed.close();
  }
}
