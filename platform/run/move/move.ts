import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Share } from '@tradewind/chassis/share.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { checkServers } from './check.ts';
import { Copier } from './copier.ts';
import type { MoveMark, OldDatabase } from './ends.ts';
import { topicNamesOf, type Inventory } from './inventory.ts';
import type { NewServers } from './new-servers.ts';
import { decideNext, formatSeconds } from './pace.ts';
import { findLeftSchemas, prepareServers } from './prepare.ts';
import type { Standing } from './standing.ts';
import { handOver, readMoveRecord, tryLock } from './tables/move-record.ts';

export interface MoveOptions {
  system: System;
  old: OldDatabase;
  servers: NewServers;
  inventory: Inventory;
  /** If the last copy has not ended this long after the pause began, `serve` goes on, and the move tries again. */
  maxPauseMs: number;
  /** Aborting ends the move, unless the old database is marked already. */
  signal: AbortSignal;
  progress: { show(text: string, share?: Share): void; say(text: string): void };
}

export interface Switched {
  mark: MoveMark;
  /** The time from the request for the pause to the hand-over; null if an earlier run has made the switch. */
  pausedMs: number | null;
}

/** The old database is marked, or may be, but the new services do not have their databases. Another run goes on. */
export class SwitchUnfinished extends Error {
  override readonly name = 'SwitchUnfinished';
}

const PAUSE_LOST = 'the connection that kept the services paused was lost';
const STAYS_OPEN =
  'a transaction of a service, or one that has started a saga, stays open, and a pause would wait for it';
const MAX_PAUSES = 3;
const BETWEEN_ROUNDS_MS = 1_000;

/** Makes this process the only one that moves to or from these servers. @throws Error in one line */
export async function lockServers({ databases }: NewServers): Promise<void> {
  for (const { session } of databases)
    if (!(await tryLock(session))) throw new Error('another `tradewind move` is at work on the new servers');
}

/** One run of a move. Whenever it ends, another run can go on from what it has left. */
export class Move {
  readonly #options: MoveOptions;
  readonly #standing: Standing;
  readonly #copier: Copier;
  #id = '';
  #onCopied: (count: number) => void = () => undefined;

  private constructor(options: MoveOptions, standing: Standing) {
    this.#options = options;
    this.#standing = standing;
    this.#copier = new Copier({ ...options, onCopied: (count) => this.#onCopied(count) });
  }

  /** Checks the new servers, and writes nothing. @throws Error in one line */
  static async begin(options: MoveOptions): Promise<Move> {
    const { system, old, servers } = options;
    await lockServers(servers);
    return new Move(options, await checkServers(system, old, servers));
  }

  /** Prepares the new servers and copies the history, while `serve` goes on. */
  async copyHistory(): Promise<void> {
    const { system, old, servers, inventory, progress } = this.#options;
    if (this.#standing.type === 'moved') return;
    progress.show('Creating tables, topics and queues');
    this.#id = await prepareServers(system, old, servers, this.#standing);
    const left = await findLeftSchemas(old, servers);
    if (left.length > 0)
      progress.say(`These schemas stay behind, since no migration of a service makes them: ${left.join(', ')}`);
    const counts = [
      ...inventory.databases.map((each) => each.events + each.rows),
      ...inventory.topics.map((each) => each.records),
    ];
    const total = counts.reduce((sum, count) => sum + count, 0);
    const began = performance.now();
    let copied = 0;
    this.#onCopied = (count) => {
      copied += count;
      const [done, all] = [copied, Math.max(copied, total)].map((each) => each.toLocaleString('en'));
      progress.show(`Copying the history: ${done} of about ${all} rows and records`, { done: copied, of: total });
    };
    await this.#copier.copyRound();
    for (const { session } of servers.databases) await session.transaction(() => session.run('analyze (skip_locked)'));
    this.#onCopied = () => undefined;
    const took = formatSeconds(performance.now() - began);
    progress.say(`Copied ${copied.toLocaleString('en')} rows and records in ${took}, while the system went on.`);
  }

  /**
   * Keeps copying until the new services wait for their databases. It then pauses the writes, copies the rest, marks
   * the old database, and lets the new services begin.
   * @param servicesWithinMs how long the new services may take to start
   * @throws SwitchUnfinished; any other error leaves `serve` in charge
   */
  async switchOver(servicesWithinMs = Infinity): Promise<Switched> {
    if (this.#standing.type === 'moved') {
      await this.#handOver();
      return { mark: this.#standing.mark, pausedMs: null };
    }
    for (let pauses = 1; ; pauses += 1) {
      await this.#awaitServices(servicesWithinMs);
      await this.#copier.clearQueues();
      await this.#catchUp();
      const outcome = await this.#pauseAndSwitch();
      if (typeof outcome !== 'string') return outcome;
      if (pauses === MAX_PAUSES) throw new Error(outcome);
      this.#options.progress.say(`The old system goes on, and the move tries again: ${outcome}.`);
    }
  }

  async #awaitServices(withinMs: number): Promise<void> {
    const { servers, signal, progress } = this.#options;
    for (const end = performance.now() + withinMs; ; await sleep(BETWEEN_ROUNDS_MS, undefined, { signal })) {
      const late = new Set<string>();
      for (const { owner, session } of servers.databases)
        if (!(await readMoveRecord(session))?.isAwaited) late.add(owner);
      if (late.size === 0) return;
      if (performance.now() > end) throw new Error(`these new services have not started: ${[...late].join(', ')}`);
      progress.show(`Keeping the copy current until these new services are started: ${[...late].join(', ')}`);
      await this.#copier.copyRound();
    }
  }

  async #catchUp(): Promise<void> {
    const { old, maxPauseMs, signal, progress } = this.#options;
    for (let setbacks = 0; ; setbacks += 1) {
      const open = await old.listTransactions();
      const began = performance.now();
      await this.#copier.copyRound();
      const tookMs = performance.now() - began;
      progress.show(`Catching up: the last round took ${formatSeconds(tookMs)}`);
      const staysOpen = (await old.listTransactions()).some((id) => open.includes(id));
      const obstacle = staysOpen ? STAYS_OPEN : await this.#copier.findObstacle();
      const next = decideNext({ tookMs, obstacle, setbacks }, maxPauseMs);
      if (next.type === 'pause') return;
      if (next.type === 'give-up') throw new Error(next.reason);
      if (obstacle !== undefined) await sleep(BETWEEN_ROUNDS_MS, undefined, { signal });
    }
  }

  /** @returns the switch, or why it was called off */
  async #pauseAndSwitch(): Promise<Switched | string> {
    const { old, maxPauseMs, signal, progress } = this.#options;
    progress.say('Pausing the writes');
    const began = performance.now();
    const overdue = `the last copy did not end within ${formatSeconds(maxPauseMs)} (--max-pause)`;
    const limit = new AbortController();
    let copying: Promise<string | undefined> | undefined;
    try {
      await old.services.pause();
      copying = this.#copyLast();
      const left = Math.max(0, maxPauseMs - (performance.now() - began));
      const timeout = sleep(left, overdue, { signal: AbortSignal.any([limit.signal, signal]) });
      const setback = await Promise.race([copying, timeout]);
      signal.throwIfAborted();
      const outcome = setback ?? (await this.#commit());
      return typeof outcome === 'string' ? outcome : { mark: outcome, pausedMs: Math.round(performance.now() - began) };
    } finally {
      limit.abort();
      // The processes of `serve` start again only if the old database is not marked.
      await old.services.resume().catch(() => undefined);
      await copying?.catch(() => undefined);
    }
  }

  /** @returns why the switch cannot be made now, if so */
  async #copyLast(): Promise<string | undefined> {
    const { old, system } = this.#options;
    if (await old.readMark()) throw new Error('another move has switched the system meanwhile');
    for (const topic of topicNamesOf(system))
      if (await old.log.hidesEvents(topic))
        return `some events are not yet in ${topic}, and only \`serve\` puts them there`;
    await this.#copier.copyRound();
    await this.#copier.copyRest();
    return this.#copier.findObstacle();
  }

  /**
   * Marks the old database, which decides the move, and then hands the new ones over.
   * @returns the mark, or why the switch was called off
   */
  async #commit(): Promise<MoveMark | string> {
    const { old, servers } = this.#options;
    if (!(await old.isStillPaused())) return PAUSE_LOST;
    const mark = { move: this.#id, to: servers.name, at: new Date().toISOString() };
    await old.mark(mark).catch(unfinished);
    if (!(await old.isStillPaused().catch(() => false))) return old.unmark().then(() => PAUSE_LOST, unfinished);
    await this.#handOver();
    return mark;
  }

  async #handOver(): Promise<void> {
    await Promise.all(this.#options.servers.databases.map(({ session }) => handOver(session))).catch(unfinished);
  }
}

function unfinished(cause: unknown): never {
  throw new SwitchUnfinished(`the switch is not finished, and the system may be down: ${errorMessage(cause)}`, {
    cause,
  });
}
