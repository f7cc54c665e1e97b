import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import { Launched } from '@tradewind/run/os/launch.ts';
import { tokenIdentity } from '@tradewind/run/running-system/token-identity.ts';
import { request } from 'undici';

/** What to kill: Node.js, its PostgreSQL, or both at once. */
export type KillTarget = 'node' | 'postgres' | 'group';

const READY_WITHIN_MS = 60_000;

/** Runs the platform as a child process that can be killed. */
export class PlatformProcess {
  readonly #port: number;
  readonly #data: string;
  #launched: Launched | undefined;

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
    this.#launched = new Launched(process.execPath, [path.join(import.meta.dirname, '../../start.ts')], {
      detached: true,
      env: { ...process.env, PORT: String(this.#port), DATA: this.#data },
      log: path.join(this.#data, 'output.log'),
    });
    await this.#waitUntilReady(this.#launched);
  }

  /** Kills by SIGKILL, and restarts Node.js; the platform restarts PostgreSQL itself. */
  async kill(kind: KillTarget): Promise<void> {
    if (!this.#launched) throw new Error('the platform is not running');
    if (kind === 'postgres') {
      process.kill(this.#postmaster(), 'SIGKILL');
      await sleep(100); // After this pause the platform no longer reports ready.
      return this.#waitUntilReady(this.#launched);
    }
    const exited = this.#launched.stop('SIGKILL');
    if (kind === 'group') process.kill(this.#postmaster(), 'SIGKILL');
    await exited;
    await this.start();
  }

  async stop(): Promise<void> {
    await this.#launched?.stop();
  }

  /** Resolves when every service says that it is ready. */
  async #waitUntilReady(launched: Launched): Promise<void> {
    const isReady = async () => {
      const reply = await request(`${this.origin}/health/ready`).catch(() => undefined);
      await reply?.body.dump();
      return reply?.statusCode === 200;
    };
    await launched.waitUntil('the platform is ready', isReady, READY_WITHIN_MS).catch((cause: unknown) => {
      const fault = launched.hasExited ? 'did not start' : `was not ready within ${READY_WITHIN_MS / 1000} s`;
      throw new Error(`the platform ${fault}: see output.log and platform.log in ${this.#data}`, { cause });
    });
  }

  /** Returns the pid of the platform's PostgreSQL. */
  #postmaster(): number {
    return Number(readFileSync(path.join(this.#data, 'postgres/postmaster.pid'), 'utf8').split('\n')[0]);
  }
}
