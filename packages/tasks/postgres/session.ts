import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { startJob, type RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import type { TasksDatabase } from './database.ts';
import { isSessionOver } from './failure.ts';
import { isOneOfMessages } from './message-lookup.ts';

const BEGIN = { name: 'tasks-begin', text: 'insert into tasks.sessions default values returning id' };
/** The longest delay of a retry, unless its queue's policy has a higher `maxDelayMs`. */
const MAX_RETRY_WAIT_MS = 600_000;
/**
 * The heartbeat statement. It also repairs times written by a clock that ran ahead. A heartbeat in the future shows how far
 * the clock has gone back, and the retries move by as much. A retry that is due beyond the longest possible delay is reset
 * to now. And it deletes the claims that are done.
 */
export const BEAT = {
  name: 'tasks-beat',
  text: `
    with before as (
      select max(beat_at) filter (where id = $1) as beat_at, max(beat_at) - clock_timestamp() as set_back from tasks.sessions),
    beat as (update tasks.sessions set beat_at = clock_timestamp() where id = $1 or beat_at > clock_timestamp() returning id),
    moved as (
      update tasks.waiting set ready_at = greatest(now(), ready_at - (select set_back from before))
      where ready_at > now() and (select set_back from before) > interval '0'
    ),
    early as (
      update tasks.waiting w set ready_at = now() from tasks.queues q
      where (select set_back > interval '0' from before) is not true
        and w.queue = q.id and w.ready_at > now() + greatest((q.retry->>'maxDelayMs')::float8, ${MAX_RETRY_WAIT_MS}) * interval '1 ms'
    ),
    done as (
      delete from tasks.messages m where m.session = $1 and ${isOneOfMessages('$3', '$4')}
    )
    select exists (select from beat where id = $1) as alive,
      exists (select from before where beat_at > clock_timestamp() - $2 * interval '1 ms') as punctual,
      exists (select from tasks.sessions where id <> $1 and beat_at < clock_timestamp() - $2 * interval '1 ms') as silent`,
};
const EXPIRE_SILENT = { name: 'tasks-bury', text: 'select tasks.bury($1) as queue' };
const END = { name: 'tasks-finish', text: 'select tasks.finish($1) as queue' };

/** The session through which a process claims messages. Other processes end it when it falls silent. */
export interface ConsumerSession {
  readonly id: number;
  epoch: number;
}

export type SendDone<Result> = (queues: number[], ids: number[]) => Promise<Result>;

interface Options {
  database: TasksDatabase;
  clock: Clock;
  logger?: Logger;
  /** A session silent for this long is dead. */
  sessionMs: number;
  /** Called when a session has begun, first or as a replacement, to declare the temporary queues that go with it. */
  onBegin(session: ConsumerSession): Promise<void>;
  /** Called with the queues into which the deliveries of an ended session were requeued. */
  onRelease(queues: string[]): void;
  /** Calls `send`, which sends a heartbeat, with the queues and ids of the messages that it is to delete. */
  withDoneClaims<Result>(session: ConsumerSession, send: SendDone<Result>): Promise<Result>;
}

/** Keeps a session alive by heartbeats, replaces it when it is lost, and ends those of processes that fell silent. */
export class SessionKeeper {
  readonly #options: Options;
  #current: Promise<ConsumerSession> | undefined;
  #heartbeats: RunningJob | undefined;
  #failing = false;
  #ended = false;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Returns the session, and begins one if there is none or it was lost. */
  current(): Promise<ConsumerSession> {
    if (this.#current) return this.#current;
    const beginning = this.#begin();
    this.#current = beginning;
    beginning.catch(() => {
      if (this.#current === beginning) this.#current = undefined;
    });
    return beginning;
  }

  /** Runs `work` for the session, and once more for a new one if the server says that the session has ended. */
  async within(work: (session: ConsumerSession) => Promise<void>): Promise<void> {
    const session = await this.current();
    try {
      await work(session);
    } catch (error) {
      if (!isSessionOver(error) || this.#ended) throw error;
      await this.discard(session);
      await work(await this.current());
    }
  }

  /** Forgets a session that a caller has found to have ended. */
  async discard(session: ConsumerSession): Promise<void> {
    const current = this.#current;
    // Another caller may have found the same, and begun a new session meanwhile.
    if ((await current) !== session || this.#current !== current) return;
    this.#current = undefined;
    this.#options.logger?.warn({ session: session.id }, 'this process was taken for dead: its deliveries come again');
  }

  async end(): Promise<void> {
    this.#ended = true;
    this.#heartbeats?.cancel();
    if (!this.#current) return;
    try {
      const { id } = await this.#current;
      this.#release(await this.#options.database.rows<{ queue: string }>(END, [id]));
    } catch (error) {
      this.#options.logger?.warn({ err: error }, 'session not ended: others will take it for dead');
    }
  }

  async #begin(): Promise<ConsumerSession> {
    const { database, onBegin } = this.#options;
    const [row] = await database.rows<{ id: number }>(BEGIN);
    const session = { id: row?.id ?? 0, epoch: 0 };
    await onBegin(session);
    if (!this.#ended) this.#heartbeats ??= this.#startHeartbeats();
    return session;
  }

  #startHeartbeats(): RunningJob {
    const { clock, sessionMs, logger } = this.#options;
    return startJob(clock, {
      pausesFirst: true,
      everyMs: sessionMs / 5,
      run: () => this.#beat(),
      onError: (err) => {
        if (!this.#failing && !this.#ended) logger?.warn({ err }, 'session not renewed');
        this.#failing = true;
      },
    });
  }

  async #beat(): Promise<void> {
    const { database, sessionMs, withDoneClaims } = this.#options;
    const session = await this.current();
    const [row] = await withDoneClaims(session, (queues, ids) =>
      database.rows<{ alive: boolean; punctual: boolean; silent: boolean }>(BEAT, [session.id, sessionMs, queues, ids]),
    );
    if (!row?.alive) await this.#replace(session);
    // If this session's own heartbeat was overdue, as in a server outage, the others get until the next heartbeat.
    else if (row.punctual && row.silent)
      this.#release(await database.rows<{ queue: string }>(EXPIRE_SILENT, [sessionMs]));
    this.#failing = false;
  }

  async #replace(session: ConsumerSession): Promise<void> {
    await this.discard(session);
    if (!this.#ended) await this.current();
  }

  #release(rows: { queue: string }[]): void {
    if (rows.length > 0) this.#options.onRelease(rows.map(({ queue }) => queue));
  }
}
