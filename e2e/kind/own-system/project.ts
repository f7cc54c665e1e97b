import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';

/** A user's project outside of the checkout, and the cluster that it is deployed to. */
export class UsersProject {
  readonly #folder: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(folder: string, { context, namespace }: Cluster) {
    mkdirSync(folder, { recursive: true });
    this.#folder = folder;
    this.#env = { ...process.env, TOPOLOGY: 'kind', CONTEXT: context, NAMESPACE: namespace, SCARF_ANALYTICS: 'false' };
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
    await this.run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error', tarball);
  }

  tradewind(...args: string[]): Promise<string> {
    console.log(`$ npx tradewind ${args.join(' ')}`);
    return this.run('node_modules/.bin/tradewind', ...args);
  }

  async deploy(): Promise<{ images: string[]; rolled: string[] }> {
    return JSON.parse(await this.tradewind('deploy', '--json')) as { images: string[]; rolled: string[] };
  }

  /**
   * Runs a program in the project.
   * @returns its output.
   * @throws Error with that output if the exit code is not 0
   */
  async run(program: string, ...args: string[]): Promise<string> {
    const child = spawn(program, args, { cwd: this.#folder, env: this.#env, stdio: ['ignore', 'pipe', 'inherit'] });
    const [printed, [code]] = await Promise.all([text(child.stdout), once(child, 'close') as Promise<[number]>]);
    if (code !== 0) throw new Error(`${program} ${args.join(' ')} ended with ${code}:\n${printed}`);
    return printed.trim();
  }
}
