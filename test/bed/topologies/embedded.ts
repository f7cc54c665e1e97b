import path from 'node:path';
import { Launched } from '@tradewind/run/os/launch.ts';
import { requireDatabaseUrl } from '@tradewind/run/running-system/brokers.ts';
import type { Announcement } from '@tradewind/run/running-system/connection-info.ts';
import { readAnnouncement } from '@tradewind/run/running-system/data-folder.ts';
import { stopOrphan } from '@tradewind/run/start/postgres/pid-file.ts';
import { RunningSystem, type LaunchOptions } from '../running-system.ts';

const UP_WITHIN_MS = 180_000;

interface EmbeddedOptions extends LaunchOptions {
  /** The data folder. Default: `.tradewind` in the project. */
  data?: string;
  /** Whether `command` is one such as `npm start`, which passes no signal on. Signals then go to its process group. */
  isWrapped?: boolean;
}

/** A system under `tradewind start`. Its port changes with each start. */
export class EmbeddedSystem extends RunningSystem<EmbeddedOptions> {
  readonly data = this.project.path(this.options.data ?? '.tradewind');
  launched!: Launched;
  announcement!: Announcement;

  async start(): Promise<void> {
    const { project, data } = this;
    const { command = [project.command, 'start'], args = [], processes = 1, isWrapped } = this.options;
    const [program, ...words] = [...command, ...args];
    Object.assign(project.env, { DATA: data, TOPOLOGY: 'embedded' });
    const env = { ...project.env, PORT: '0', ...(processes > 1 && { REPLICAS: String(processes) }) };
    // A killed platform leaves its announcement behind.
    const stale = readAnnouncement(data)?.pid;
    const findNew = () => [readAnnouncement(data)].find((found) => found?.pid !== stale);
    this.launched = this.keepOutput(new Launched(program, words, { cwd: project.folder, env, detached: isWrapped }));
    project.bed.defer(() => this.close());
    this.announcement = await this.launched.waitUntil('the system serves', findNew, UP_WITHIN_MS);
  }

  origin(): string {
    return this.announcement.gateway;
  }

  databaseUrl(name: string): string {
    return requireDatabaseUrl(this.announcement.databases, name);
  }

  /** Kills the command's own process, whichever service is meant. */
  kill(): Promise<void> {
    return this.stop('SIGKILL').then(() => this.start());
  }

  roll(): Promise<void> {
    return this.stop().then(() => this.start());
  }

  /** Signals the command, and waits for its end. After SIGKILL its PostgreSQL goes on running. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (!this.options.isWrapped) return void (await this.launched.stop(signal));
    if (!this.launched.hasExited) process.kill(-this.launched.child.pid!, signal);
    await this.launched.ended;
  }

  /** Stops all that runs, whatever state the system is in. */
  async close(): Promise<void> {
    await this.stop(this.options.isWrapped ? 'SIGINT' : 'SIGKILL');
    await stopOrphan(path.join(this.data, 'postgres'), () => undefined);
  }
}
