import { setImmediate as untilIdle } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import type { Random } from '@tradewind/chassis/random.ts';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { SlowApiServer } from '../../test/fixtures/slow-api-server.ts';
import type { Pod } from '../kubernetes/objects.ts';
import { chooseActive, type Candidate } from './choice.ts';
import { RoleWriter } from './role-writer.ts';

const LABEL = 'tradewind.dev/role';

/** A simulated operator that reconciles in a loop, with its own, possibly stale, view of the pods. */
class Operator {
  readonly #server: SlowApiServer;
  readonly #stopped = new AbortController();
  readonly #flawed = new Set<string>();
  #seen: Pod[] = [];

  constructor(server: SlowApiServer) {
    this.#server = server;
    this.refresh();
    void this.#run();
  }

  /** Updates the operator's view of the pods, as a watch event would. */
  refresh(): void {
    this.#seen = structuredClone([...this.#server.pods.values()]);
  }

  /** Makes this operator believe that a pod has failed, or has recovered. */
  toggle(name: string): void {
    if (!this.#flawed.delete(name)) this.#flawed.add(name);
  }

  stop(): void {
    this.#stopped.abort();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopped;
    const writer = new RoleWriter({
      api: this.#server,
      namespace: 'shop',
      clock,
      owner: { apiVersion: 'tradewind.dev/v1alpha1', kind: 'ResilientService', name: 'web', uid: '1' },
      label: LABEL,
      isOwn: () => true,
    });
    while (!signal.aborted) {
      await new Promise<void>((wake) => this.#server.answers.push(wake));
      try {
        const active = (await writer.holder(this.#seen))?.pod;
        const choice = chooseActive({
          active,
          activeForMs: 0,
          silentForMs: 400,
          pods: this.#seen.map((pod) => this.#judge(pod)),
        });
        if (choice.state !== 'nobody') await writer.give(choice, this.#seen, signal);
      } catch {
        // The API server did not answer. The loop reconciles again.
      }
    }
  }

  #judge({ metadata: { name } }: Pod): Candidate {
    const unfit = { state: 'unfit', flaw: 'is not ready' } as const;
    const health = this.#flawed.has(name) ? unfit : ({ state: 'answers', lastMs: 0 } as const);
    return { name, health, isCurrent: true, readySince: name };
  }
}

/** A random run of two operators that both believe they are the leader. Replaced operators keep running too. */
class Story {
  readonly #server = new SlowApiServer();
  readonly #random: Random;
  readonly #operators: Operator[] = [];
  #created = 0;
  /** The events that can happen next, each with its relative weight. */
  readonly #events: [number, () => void][] = [
    [40, () => this.#take(this.#server.requests)?.arrive()],
    [40, () => this.#take(this.#server.answers)?.()],
    [3, () => this.#pick(this.#server.requests)?.giveUp()],
    [6, () => this.#pick(this.#operators.slice(-2))?.refresh()],
    [5, () => this.#pick(this.#operators.slice(-2))?.toggle(this.#anyPod())],
    [2, () => this.#server.touch(this.#anyPod())],
    [2, () => this.#replacePod()],
    [2, () => this.#operators.push(new Operator(this.#server))],
    [1, () => (this.#server.lease = undefined)],
  ];

  constructor(seed: number) {
    this.#random = seededRandom(seed);
    for (let count = 0; count < 3; count += 1) this.#createPod();
    for (let count = 0; count < 2; count += 1) this.#operators.push(new Operator(this.#server));
  }

  active(): string[] {
    return [...this.#server.pods]
      .filter(([, { metadata }]) => metadata.labels?.[LABEL] === 'active')
      .map(([name]) => name);
  }

  async step(): Promise<void> {
    let chance = this.#random.next() * this.#events.reduce((sum, [weight]) => sum + weight, 0);
    this.#events.find(([weight]) => (chance -= weight) < 0)?.[1]();
    await untilIdle();
  }

  /**
   * Ends all faults and leaves one operator as the leader.
   * @returns the number of API responses until one pod stays active
   */
  async calmDown(): Promise<number> {
    for (const operator of this.#operators) operator.stop();
    const leader = new Operator(this.#server);
    let settledAfter = 0;
    for (let answers = 1; answers <= 150; answers += 1) {
      const before = this.active();
      leader.refresh();
      this.#take(this.#server.requests)?.arrive();
      await untilIdle();
      this.#take(this.#server.answers)?.();
      await untilIdle();
      if (before.length === 0 || before[0] !== this.active()[0]) settledAfter = answers;
    }
    return settledAfter;
  }

  #createPod(): void {
    this.#server.touch(`web-${(this.#created += 1)}`);
  }

  #replacePod(): void {
    this.#server.pods.delete(this.#anyPod());
    this.#createPod();
  }

  #anyPod(): string {
    return this.#pick([...this.#server.pods.keys()]) ?? '';
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random.next() * items.length)];
  }

  #take<Item>(items: Item[]): Item | undefined {
    return items.splice(Math.floor(this.#random.next() * items.length), 1)[0];
  }
}

test('operators that hang, restart and are cut off at any step never make two pods active, and one in the end', async () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const story = new Story(seed);
    for (let step = 1; step <= 300; step += 1) {
      await story.step();
      if (story.active().length > 1) throw new Error(`seed ${seed}, step ${step}: ${story.active().join()} are active`);
    }
    const settledAfter = await story.calmDown();
    expect({ seed, active: story.active().length, inTime: settledAfter < 75 }).toEqual({
      seed,
      active: 1,
      inTime: true,
    });
  }
});
