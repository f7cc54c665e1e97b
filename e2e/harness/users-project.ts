import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { Launched } from '@tradewind/host/launch.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const COMMAND = 'node_modules/.bin/tradewind';
const INSTALL = ['install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error'];

/** Packs the working copy into a folder. @returns the tarball's path */
export async function packTradewind(folder: string): Promise<string> {
  return path.join(
    folder,
    await new UsersProject(folder).run('npm', 'pack', '--silent', '--ignore-scripts=false', ROOT),
  );
}

/** A user's project outside of the checkout. */
export class UsersProject {
  readonly #folder: string;
  readonly #env: NodeJS.ProcessEnv;

  /** @param env the variables that say where the project is deployed */
  constructor(folder: string, env: Record<string, string | undefined> = {}) {
    mkdirSync(folder, { recursive: true });
    this.#folder = folder;
    this.#env = { ...process.env, NODE_OPTIONS: '', ...env, SCARF_ANALYTICS: 'false' };
  }

  read(file: string): string {
    return readFileSync(path.join(this.#folder, file), 'utf8');
  }

  write(file: string, content: string): void {
    mkdirSync(path.dirname(path.join(this.#folder, file)), { recursive: true });
    writeFileSync(path.join(this.#folder, file), content);
  }

  async install(tarball: string): Promise<void> {
    this.write('package.json', '{}');
    await this.run('npm', ...INSTALL, tarball);
  }

  /** Copies an example's files, and installs what its README asks for. */
  copyExample(name: string): void {
    const cwd = path.join(ROOT, 'examples', name);
    for (const file of globSync(['*.ts', 'migrations/*'], { cwd }))
      this.write(file, readFileSync(path.join(cwd, file), 'utf8'));
    const [, packages] =
      /^ +npm install (drizzle-orm.*)$/m.exec(readFileSync(path.join(cwd, 'README.md'), 'utf8')) ?? [];
    if (packages && !existsSync(path.join(this.#folder, 'node_modules/drizzle-orm')))
      execFileSync('npm', [...INSTALL, ...packages.split(' ')], { cwd: this.#folder, env: this.#env });
  }

  /** Starts a command of `tradewind` that goes on running. */
  start(...args: string[]): Launched {
    return this.launch(COMMAND, ...args);
  }

  /** Starts a program in the project that goes on running. */
  launch(program: string, ...args: string[]): Launched {
    return new Launched(program, args, { cwd: this.#folder, env: this.#env });
  }

  /** Runs a command of `tradewind` whose exit codes 1 and 3 are verdicts, and no failures. */
  judge(...args: string[]): Promise<string> {
    return this.#run(COMMAND, args, [0, 1, 3]);
  }

  tradewind(...args: string[]): Promise<string> {
    process.stdout.write(`$ npx tradewind ${args.join(' ')}\n`);
    return this.run(COMMAND, ...args);
  }

  async deploy(): Promise<{ images: string[]; rolled: string[] }> {
    return JSON.parse(await this.tradewind('deploy', '--json')) as { images: string[]; rolled: string[] };
  }

  /**
   * Runs a program in the project.
   * @returns its output.
   * @throws Error with that output if the exit code is not 0
   */
  run(program: string, ...args: string[]): Promise<string> {
    return this.#run(program, args, [0]);
  }

  async #run(program: string, args: string[], goodCodes: number[]): Promise<string> {
    const child = spawn(program, args, { cwd: this.#folder, env: this.#env, stdio: ['ignore', 'pipe', 'inherit'] });
    const [printed, [code]] = await Promise.all([text(child.stdout), once(child, 'close') as Promise<[number]>]);
    if (!goodCodes.includes(code)) throw new Error(`${program} ${args.join(' ')} ended with ${code}:\n${printed}`);
    return printed.trim();
  }
}
