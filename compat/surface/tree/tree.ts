import { chmodSync, cpSync, globSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { Launched } from '@tradewind/host/launch.ts';
import { linkPackages } from './link-packages.ts';

const NOT_COPIED = /(^|\/)(node_modules|dist)$|^(\.git|\.tradewind|\.cache|\.packages|coverage|charts\/[^/]+\/charts)$/;
/** The time after which a program counts as hung, and is ended. A platform runs for minutes on a busy machine. */
const ENDS_WITHIN_MS = 1_200_000;

/**
 * A scratch copy of a release or of today's files, on the packages that the original has installed. Documents are
 * generated, packages packed and breaks planted here, so that the original stays as it is.
 */
export class Tree {
  /** The folder with the copy's files. */
  readonly root: string;
  /** A folder for whatever else a reader writes. */
  readonly scratch: string;
  readonly #running = new Set<Launched>();

  constructor(original: string) {
    // PostgreSQL's user must be able to enter the folder.
    this.scratch = mkdtempSync('/var/tmp/tradewind-surface-');
    chmodSync(this.scratch, 0o755);
    this.root = path.join(this.scratch, 'tree');
    mkdirSync(this.root);
    const filter = (source: string) => !NOT_COPIED.test(path.relative(original, source));
    for (const name of readdirSync(original))
      cpSync(path.join(original, name), this.path(name), { recursive: true, verbatimSymlinks: true, filter });
    linkPackages(original, this.root);
    // The copy's install script is emptied. Each make target runs it first, and it could write through the copy's links
    // into the original's node_modules.
    writeFileSync(this.path('scripts/install'), '#!/bin/sh\n');
  }

  path(...names: string[]): string {
    return path.join(this.root, ...names);
  }

  /** The Node.js that the tree has installed. */
  get node(): string {
    return this.path('node_modules/.bin/node');
  }

  read(file: string): string {
    return readFileSync(this.path(file), 'utf8');
  }

  /** Lists the files that match a glob, as sorted paths from the root. */
  find(pattern: string): string[] {
    return globSync(pattern, { cwd: this.root, exclude: ['**/node_modules', '**/dist'] }).sort();
  }

  /** Starts a program in the root. Of the caller's environment, only what finds programs and folders reaches it. */
  start(command: string, args: string[], env: Record<string, string> = {}): Launched {
    const { PATH = '', HOME, TMPDIR } = process.env;
    const started = new Launched(command, args, {
      cwd: this.root,
      env: {
        PATH: `${path.dirname(this.node)}${path.delimiter}${PATH}`,
        HOME,
        TMPDIR,
        NODE_COMPILE_CACHE: path.join(this.scratch, 'compiled'),
        ...env,
      },
      timeout: ENDS_WITHIN_MS,
    });
    void started.ended.then(() => this.#running.delete(started));
    this.#running.add(started);
    return started;
  }

  /**
   * Runs a program in the root.
   * @returns its output.
   * @throws Error with the end of its error output if it fails
   */
  async run(command: string, args: string[], env?: Record<string, string>): Promise<string> {
    const { code, out, err } = await this.start(command, args, env).ended;
    if (code === 0) return out;
    const complaint = (err || out).trim().split('\n').slice(-15).join('\n');
    throw new Error(`\`${[path.basename(command), ...args].join(' ')}\` ended with ${code}:\n${complaint}`);
  }

  /** Stops what still runs, and removes the copy. */
  async remove(): Promise<void> {
    while (this.#running.size > 0)
      await Promise.all(
        [...this.#running].map(({ child, ended }) => {
          child.kill('SIGTERM');
          return ended;
        }),
      );
    await rm(this.scratch, { recursive: true, force: true, maxRetries: 3 });
  }
}
