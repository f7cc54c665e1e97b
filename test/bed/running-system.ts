import { appendFileSync } from 'node:fs';
import path from 'node:path';
import type { Launched } from '@tradewind/run/os/launch.ts';
import { Client, type ClientOptions } from './client.ts';
import type { Project } from './project.ts';

/** How long two releases serve beside each other in a rollout. */
export const OVERLAP_MS = 4_000;

export interface LaunchOptions {
  /** The number of processes: of `serve`, or else of each service. Default: 1. */
  processes?: number;
  /** Further arguments of the command that starts the system, such as a file. */
  args?: string[];
  /** Another program with its arguments, in the place of `tradewind start` or `tradewind serve`. */
  command?: [string, ...string[]];
}

/** A project's system in one topology, seen from outside as by its operator. It is stopped with the project's bed. */
export abstract class RunningSystem<Options extends LaunchOptions = LaunchOptions> {
  readonly project: Project;
  protected readonly options: Options;

  constructor(project: Project, options: Options) {
    this.project = project;
    this.options = options;
  }

  /** Starts the system, and waits until it serves. */
  abstract start(): Promise<void>;
  /** Returns the origin for the next request. */
  abstract origin(): string;
  /** Kills one of the processes that run a service, by SIGKILL, and waits until it serves again. */
  abstract kill(service: string, replica?: number): Promise<void>;
  /** Replaces the processes by ones that run the project's present files. */
  abstract roll(): Promise<void>;

  /** Opens a client, as an operator unless it is given a token. */
  async connect(options: Partial<ClientOptions> = {}): Promise<Client> {
    const token = options.token ?? (await this.project.tradewind('token', '--role', 'operator', '--ttl', '24h'));
    const client = new Client({ origin: () => this.origin(), ...options, token });
    this.project.bed.defer(() => client.close());
    return client;
  }

  /** Copies a process's error output into the bed's `output.log`. */
  protected keepOutput(launched: Launched): Launched {
    const file = path.join(this.project.bed.folder, 'output.log');
    const append = (text: string) => appendFileSync(file, text);
    launched.child.stderr?.on('data', append);
    this.project.bed.defer(() => launched.child.stderr?.off('data', append));
    return launched;
  }
}
