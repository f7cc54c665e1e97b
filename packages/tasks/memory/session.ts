import type { Clock } from '@tradewind/chassis/clock.ts';
import type { DurableTasks } from './durable.ts';

interface Options {
  clock: Clock;
  durable: DurableTasks;
  /** A session without a heartbeat for this long is dead. */
  sessionMs: number;
  /** Called when other clients have declared this session dead, and a new one has begun. */
  onReplaced(): void;
  /** Called after this client has ended other sessions that had fallen silent. */
  onOthersExpired(): void;
  /** Called at each heartbeat. */
  onHeartbeat(): void;
}

/** The session of one client: sends heartbeats, and ends the sessions of others that fell silent. */
export class MemorySession {
  readonly #options: Options;
  #id = 0;
  #cancel: () => void = () => undefined;

  constructor(options: Options) {
    this.#options = options;
  }

  /** The session's id. The first read begins the session. */
  get id(): number {
    if (this.#id === 0) this.#begin();
    return this.#id;
  }

  /** Begins a new session if this one has ended, since deliveries taken by an ended session would never be released. */
  renewIfExpired(): void {
    const { durable, onReplaced } = this.#options;
    if (this.#id === 0 || durable.sessions.has(this.#id)) return;
    this.#cancel();
    this.#begin();
    onReplaced();
  }

  end(): void {
    this.#cancel();
    if (this.#id !== 0) this.#options.durable.endSession(this.#id);
  }

  #begin(): void {
    const { durable, clock } = this.#options;
    this.#id = durable.beginSession(clock.now());
    this.#schedule();
  }

  #schedule(): void {
    const { clock, sessionMs } = this.#options;
    this.#cancel = clock.after(sessionMs / 5, () => this.#beat());
  }

  #beat(): void {
    const {
      durable: { sessions },
      clock,
    } = this.#options;
    const [now, last] = [clock.now(), sessions.get(this.#id)];
    if (last === undefined) return this.renewIfExpired();
    sessions.set(this.#id, now);
    this.#endSilentSessions(now, last);
    this.#options.onHeartbeat();
    this.#schedule();
  }

  /**
   * Ends the sessions whose heartbeats are overdue. If this session's own heartbeat was overdue too, the others may
   * have had the same outage, so they get until the next heartbeat.
   */
  #endSilentSessions(now: number, last: number): void {
    const { durable, sessionMs, onOthersExpired } = this.#options;
    if (last <= now - sessionMs) return;
    const silent = [...durable.sessions].filter(([, at]) => at <= now - sessionMs);
    for (const [session] of silent) durable.endSession(session);
    if (silent.length > 0) onOthersExpired();
  }
}
