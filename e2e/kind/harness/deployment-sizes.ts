import { setTimeout as sleep } from 'node:timers/promises';
import { kubectlLines, type Cluster } from '@tradewind/kubernetes/kubectl.ts';

/** A size that a Deployment was set to, and when the watch reported it. */
export interface Size {
  /** When the watch reported the size, in epoch milliseconds. */
  at: number;
  replicas: number;
}

/** Watches to which sizes the Deployments of a namespace are set. */
export class DeploymentSizes {
  readonly #cluster: Cluster;
  readonly #stopped = new AbortController();
  readonly #sizes = new Map<string, Size[]>();
  readonly #running: Promise<void>;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#running = this.#run();
  }

  /** Returns a Deployment's sizes in order of time, the current one last. */
  of(deployment: string): readonly Size[] {
    return this.#sizes.get(deployment) ?? [];
  }

  /**
   * Resolves with the time at which a Deployment had this size, at `since` or later; undefined when that takes too
   * long.
   */
  async until(
    deployment: string,
    replicas: number,
    { since, withinMs }: { since: number; withinMs: number },
  ): Promise<number | undefined> {
    for (const end = Date.now() + withinMs; Date.now() < end; await sleep(5)) {
      const sizes = this.of(deployment);
      const found = sizes.find((size) => size.at >= since && size.replicas === replicas) ?? sizes.at(-1);
      if (found?.replicas === replicas) return Math.max(found.at, since);
    }
    return undefined;
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const output = 'jsonpath={.metadata.name} {.spec.replicas}{"\\n"}';
    const command = ['get', 'deployments', '--watch', '--output', output];
    const { signal } = this.#stopped;
    for (; !signal.aborted; await sleep(100))
      for await (const line of kubectlLines(this.#cluster, command, signal)) {
        const [name = '', text] = line.split(' ');
        const sizes = this.#sizes.get(name) ?? [];
        this.#sizes.set(name, sizes);
        const replicas = Number(text);
        if (sizes.at(-1)?.replicas !== replicas) sizes.push({ at: Date.now(), replicas });
      }
  }
}
