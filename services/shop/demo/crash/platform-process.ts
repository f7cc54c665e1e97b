import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { tokenIdentity } from '@tradewind/access/token-identity.ts';
import { request } from 'undici';

/** What to kill: Node.js, its PostgreSQL, or both at once. */
export type KillTarget = 'node' | 'postgres' | 'group';

const READY_WITHIN_MS = 60_000;

/** Runs the platform as a child process that can be killed. */
export class PlatformProcess {
  readonly #port: number;
  readonly #data: string;
  #child: ChildProcess | undefined;

  constructor(port: number, data: string) {
    this.#port = port;
    this.#data = data;
  }

  get origin(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  get folder(): string {
    return this.#data;
  }

  /** An operator's token, by the key that the platform keeps in its folder. */
  readonly token = cacheToken(async () => {
    const issuer = await openLocalIssuer({ folder: this.#data, ...tokenIdentity, clock });
    return issuer.issue({ operator: 'demo-crash' });
  });

  async start(): Promise<void> {
    const output = openSync(path.join(this.#data, 'output.log'), 'a');
    const child = spawn(process.execPath, [path.join(import.meta.dirname, '../../start.ts')], {
      detached: true,
      stdio: ['ignore', output, output],
      env: { ...process.env, PORT: String(this.#port), DATA: this.#data },
    });
    closeSync(output);
    this.#child = child;
    await this.waitUntilReady(() => child.exitCode !== null);
  }

  /** Resolves when every service says that it is ready. */
  async waitUntilReady(gone: () => boolean = () => false): Promise<void> {
    for (const until = Date.now() + READY_WITHIN_MS; Date.now() < until; await sleep(50)) {
      if (gone()) throw new Error(`the platform did not start: see output.log and platform.log in ${this.#data}`);
      const status = await request(`${this.origin}/health/ready`).then(
        async (reply) => {
          await reply.body.dump();
          return reply.statusCode;
        },
        () => 0,
      );
      if (status === 200) return;
    }
    throw new Error(`the platform was not ready within ${READY_WITHIN_MS / 1000} s`);
  }

  /** Kills by SIGKILL, and restarts Node.js; the platform restarts PostgreSQL itself. */
  async kill(kind: KillTarget): Promise<void> {
    const child = this.#child;
    if (!child?.pid) throw new Error('the platform is not running');
    if (kind === 'postgres') {
      process.kill(this.#postmaster(), 'SIGKILL');
      await sleep(100); // After this pause the platform no longer reports ready.
      return this.waitUntilReady();
    }
    const exited = once(child, 'exit');
    process.kill(child.pid, 'SIGKILL');
    if (kind === 'group') process.kill(this.#postmaster(), 'SIGKILL');
    await exited;
    await this.start();
  }

  async stop(): Promise<void> {
    const child = this.#child;
    if (!child || child.exitCode !== null) return;
    child.kill('SIGTERM');
    await once(child, 'exit');
  }

  /** Returns the pid of the platform's PostgreSQL. */
  #postmaster(): number {
    return Number(readFileSync(path.join(this.#data, 'postgres/postmaster.pid'), 'utf8').split('\n')[0]);
  }
}
