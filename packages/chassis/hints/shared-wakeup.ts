import type { Clock } from '../clock.ts';
import type { Wakeup } from '../wakeup.ts';
import { familyOf } from './channels.ts';

/** A process sends the hints of a family for this long after another process has asked for them. */
const GIVEN_FOR_MS = 30_000;
/** The asking process relies on that for a shorter time, so that a slow poll still ends within it. */
const RELIED_ON_MS = 20_000;
const ASK_EVERY_MS = { answered: 10_000, unanswered: 1_000 };
/** A keyed hint is remembered for one or two periods of this length. */
const PERIOD_MS = 500;
/** Beyond this many hints in a period, only their families are sent, so that hints never hold up the other wakeups. */
const MAX_SENT_IN_PERIOD = 1_000;

/** The other processes that run the same services. */
export interface Peers {
  /** The name of this process. */
  self: string;
  /** Lists the names of the other processes. */
  present(): string[];
  /** Sends a message to all other processes, which pass it to `receive`. It may get lost. */
  send(message: string): void;
}

const NO_PEERS: Peers = { self: '', present: () => [], send: () => undefined };

/**
 * The `Wakeup` of a process that runs all services and the gateway. It passes a hint on to the other processes only if
 * one of them has lately waited for that family of channels. A process asks for a family with `ask`, and each other one
 * answers with `give`. A process of a release without hints never answers, so waiters go on polling beside it.
 */
export class SharedWakeup implements Wakeup {
  readonly #local: Wakeup;
  readonly #clock: Clock;
  readonly #peers: Peers;
  /** Until when each family is sent to the others. */
  readonly #given = new Map<string, number>();
  /** When this process has last asked for each family, and when each other process has last answered. */
  readonly #asked = new Map<string, { at: number; answers: Map<string, number> }>();
  #period = { endsAt: 0, sent: 0, hinted: new Set<string>(), hintedBefore: new Set<string>() };

  constructor(local: Wakeup, clock: Clock, peers = NO_PEERS) {
    this.#local = local;
    this.#clock = clock;
    this.#peers = peers;
    // Services that this process ran before may have promised hints.
    peers.send('reset');
  }

  wake(channel: string): void {
    this.#deliver(channel);
    const family = familyOf(channel);
    const until = this.#given.get(family);
    if (until === undefined || until < this.#clock.elapsed()) return;
    const sent = (this.#currentPeriod().sent += 1);
    this.#peers.send(`hint ${sent > MAX_SENT_IN_PERIOD ? family : channel}`);
  }

  /** A keyed hint of the last moments calls `task` at once, since a waiter may learn its channel only after its first poll. */
  listen(channel: string, task: () => void): () => void {
    const unlisten = this.#local.listen(channel, task);
    const { hinted, hintedBefore } = this.#currentPeriod();
    if (hinted.has(channel) || hintedBefore.has(channel)) task();
    return unlisten;
  }

  expect(channel: string): boolean {
    const [family, now] = [familyOf(channel), this.#clock.elapsed()];
    const asked = this.#asked.get(family) ?? { at: -Infinity, answers: new Map<string, number>() };
    this.#asked.set(family, asked);
    const present = this.#peers.present();
    const isAnswered = present.every((peer) => this.#isFresh(asked.answers.get(peer)));
    if (present.length > 0 && now - asked.at >= ASK_EVERY_MS[isAnswered ? 'answered' : 'unanswered']) {
      asked.at = now;
      this.#peers.send(`ask ${family}`);
    }
    return isAnswered;
  }

  /** Handles a message of another process. A message of an unknown kind is ignored. */
  receive(message: string): void {
    const [kind, channel = '', peer = ''] = message.split(' ');
    if (kind === 'hint') this.#deliver(channel);
    else if (kind === 'ask') this.#give(channel);
    else if (kind === 'give') this.#noteAnswer(channel, peer);
    else if (kind === 'reset') this.reset();
  }

  /** Lets every waiter look and ask again. Call it when hints may have been lost, or a process has come or gone. */
  reset(): void {
    const families = [...this.#asked.keys()];
    this.#asked.clear();
    for (const family of families) this.#local.wake(family);
  }

  #give(family: string): void {
    this.#given.set(family, this.#clock.elapsed() + GIVEN_FOR_MS);
    this.#peers.send(`give ${family} ${this.#peers.self}`);
  }

  #noteAnswer(family: string, peer: string): void {
    const answers = this.#asked.get(family)?.answers;
    if (!answers) return;
    const isRenewal = this.#isFresh(answers.get(peer));
    answers.set(peer, this.#clock.elapsed());
    // The other process has not sent the hints of what it committed before this answer.
    if (!isRenewal) this.#local.wake(family);
  }

  #isFresh(answeredAt = -Infinity): boolean {
    return this.#clock.elapsed() - answeredAt < RELIED_ON_MS;
  }

  #deliver(channel: string): void {
    if (familyOf(channel) !== channel) this.#currentPeriod().hinted.add(channel);
    this.#local.wake(channel);
  }

  #currentPeriod() {
    const [now, { endsAt, hinted }] = [this.#clock.elapsed(), this.#period];
    if (now >= endsAt) {
      const hintedBefore = now < endsAt + PERIOD_MS ? hinted : new Set<string>();
      this.#period = { endsAt: now + PERIOD_MS, sent: 0, hinted: new Set(), hintedBefore };
    }
    return this.#period;
  }
}
