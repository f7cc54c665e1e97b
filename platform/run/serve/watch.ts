import { hostname } from 'node:os';
import { pollingClock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { FoundWork, Lookout } from '@tradewind/chassis/postgres/pending-work.ts';
import type { Precondition } from '@tradewind/chassis/postgres/shared/preface.ts';
import { SILENCE_LIMIT_MS } from '@tradewind/chassis/postgres/standard.ts';
import { Rest } from '@tradewind/chassis/rest.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { localWakeup } from '@tradewind/chassis/wakeup.ts';
import { Signal } from '@tradewind/log/group/signal.ts';
import { AWAITS_ADMISSION } from '../running-system/one-database/home.ts';
import { drawPresence, lockOf, selectPresent } from '../running-system/one-database/locks.ts';
import type { OneDatabase } from '../running-system/one-database/open.ts';
import { PeerParts } from './peer-parts.ts';

/** What the database says that its processes should do. */
export type Order = 'serve' | 'paused' | 'moved' | 'restored';

type Question = Parameters<Lookout['findWork']>[0];

const LOOK_EVERY_MS = 250;
/** The other processes are told at most this often that this one is awake. */
const MENTION_EVERY_MS = 500;
const PROBE = { everyMs: 30_000, withinMs: 5_000 };

interface Look {
  wanted: Order;
  found: FoundWork[];
  run: string;
  present: string[];
}

/**
 * Looks at the database again and again, by one statement. It finds out whether the services should run, and which processes
 * have died. It also shows soon that a connection has been dropped in silence. It rests with the other polls, and the look
 * for work then does its job too.
 */
export class Watch {
  /** A slow look does not end the rest: a process that woke up alone would take the resting ones for dead. */
  readonly rest = new Rest(systemClock, { heedsSlowLooks: false });
  /** Set while the services run. It frees the leases of a process whose session has ended, before those expire. */
  takeOver: ((holder: string) => Promise<void>) | undefined;
  readonly #database: OneDatabase;
  readonly #logger: Logger;
  readonly #due = new Signal(pollingClock(this.rest.clock));
  readonly #presence: ReturnType<typeof drawPresence>;
  readonly #events = localWakeup();
  readonly #parts: PeerParts;
  #peers: string[] = [];
  #run = '';
  #follow: ((order: Order) => void) | undefined;
  #mentionedAt = -Infinity;
  #probedAt = systemClock.elapsed();
  #isFailing = false;
  #isAnswered = false;
  #loop: Promise<void> | undefined;

  constructor(database: OneDatabase, logger: Logger) {
    this.#database = database;
    this.#logger = logger;
    this.#presence = drawPresence(database.schema);
    this.#parts = new PeerParts(database.session, this.rest, this.holder);
    database.session.on('awake', () => {
      // All processes have heard this notice, so this one need not repeat it.
      this.#mentionedAt = systemClock.elapsed();
      this.rest.stir();
    });
    database.session.on('lost', () => {
      this.#isAnswered = false;
      this.rest.stir();
    });
    database.session.on('pause', () => this.#due.raise());
  }

  /** The name under which this process holds its leases. */
  get holder(): string {
    return String(this.#presence.number);
  }

  /** The other processes that the last look has found. */
  get peers(): string[] {
    return this.#peers;
  }

  /** Whether the last look was answered, and its session still lasts. */
  get isAnswered(): boolean {
    return this.#isAnswered && !this.#isFailing;
  }

  /** A text that changes whenever the database may have gone back: with a restart, a failover or a restore. */
  get run(): string {
    return this.#run;
  }

  /** Returns the condition that the database is still the one of the last look. */
  pinRun(): Precondition {
    return { holds: `${toRun(this.#database.schema)} = '${this.#run}'`, reason: 'the log may have gone back' };
  }

  /**
   * Notes that there is work, and wakes all processes: those that went on resting would be taken for dead.
   * @param service wakes that service in the other processes too
   */
  stir(service?: string): void {
    this.rest.stir();
    if (service !== undefined) this.#parts.wake(service);
    if (systemClock.elapsed() - this.#mentionedAt < MENTION_EVERY_MS) return;
    this.#mentionedAt = systemClock.elapsed();
    this.#database.session.mention('awake');
  }

  /** Calls `task` when a look finds that another process has come or gone. The result unsubscribes. */
  onPeersChanged(task: () => void): () => void {
    return this.#events.listen('peers', task);
  }

  /** Calls `follow` after each look. It must not throw, and the looks go on while it acts. */
  start(follow: (order: Order) => void): void {
    this.#follow = follow;
    const run = async () => {
      while (this.#follow) {
        // Services that start would take resting processes for dead.
        if (!this.takeOver) this.stir();
        await this.#look().catch((error: unknown) => this.#noteFailure(error));
        await this.#due.wait(LOOK_EVERY_MS);
      }
    };
    this.#loop = run();
  }

  /** Makes a look that also asks for work. */
  findWork(question: Question): Promise<FoundWork[]> {
    return this.#look(question).catch((error: unknown) => {
      this.#noteFailure(error);
      throw error;
    });
  }

  /** Tells a command that waits for a pause that the services of this process have stopped. */
  async confirmStop(): Promise<void> {
    // If the session is lost, its locks are gone too.
    await this.#database.session.query('select pg_advisory_unlock_all()').catch(() => undefined);
    this.#due.raise();
  }

  async stop(): Promise<void> {
    this.#follow = undefined;
    this.rest.stir();
    this.#due.raise();
    await this.#loop;
  }

  async #look(question?: Question): Promise<FoundWork[]> {
    const { session, schema } = this.#database;
    const name = `tradewind ${hostname().slice(0, 44)}:${process.pid}`;
    const values = [...(question?.values ?? []), name, this.takeOver !== undefined];
    const text = toLook(schema, this.#presence.lock, values.length, question?.found ?? `'[]'::json`);
    const [row] = await session.query<Look>(text, values, question ? 'look-for-work' : 'look');
    if (this.#isFailing) this.#logger.info('the database answers again');
    [this.#isFailing, this.#isAnswered] = [false, true];
    if (!row) throw new Error('a look has found no row');
    this.#notePresent(row);
    this.#parts.review(this.#peers, this.takeOver !== undefined);
    this.#run = row.run;
    this.#probeIfDue();
    this.#follow?.(row.wanted);
    return row.found;
  }

  /**
   * Takes over from the processes that have gone since the last look. One that has only lost its session is fenced by the
   * epochs of its leases, as after a hang.
   */
  #notePresent({ present, wanted, run }: Look): void {
    const before = this.#peers;
    this.#peers = present.filter((holder) => holder !== this.holder);
    const gone = before.filter((holder) => !present.includes(holder));
    if (gone.length > 0 || this.#peers.length !== before.length) this.#events.wake('peers');
    if (wanted !== 'serve' || run !== this.#run) return;
    for (const holder of gone) this.takeOver?.(holder).catch(() => undefined);
  }

  #probeIfDue(): void {
    if (systemClock.elapsed() - this.#probedAt < PROBE.everyMs) return;
    this.#probedAt = systemClock.elapsed();
    // A connection that fails here is replaced, and the services report an outage themselves.
    this.#database.pool.probe(PROBE.withinMs).catch(() => undefined);
  }

  #noteFailure(error: unknown): undefined {
    this.rest.stir();
    if (!this.#isFailing && this.#follow) this.#logger.warn({ err: error }, 'the database does not answer');
    this.#isFailing = true;
  }
}

/**
 * Builds the statement of a look. It also takes the process's locks, so that a new session has them again. If the looks
 * cease, the server ends the session, and with it the locks.
 * @param parameters counts the statement's values. The last two are the process's name, and whether its services run.
 */
function toLook(schema: string, presence: string, parameters: number, found: string): string {
  return `
    select set_config('application_name', $${parameters - 1}, false), set_config('idle_session_timeout', '${SILENCE_LIMIT_MS}', false),
      pg_try_advisory_lock_shared(${presence}),
      case when $${parameters} then pg_try_advisory_lock(${lockOf(schema, 'earlierPause')}) end,
      case
        when exists (select from platform where moved is not null) then 'moved'
        when ${AWAITS_ADMISSION} then 'restored'
        when not pg_try_advisory_xact_lock_shared(${lockOf(schema, 'pause')}) then 'paused'
        when pg_try_advisory_lock_shared(${lockOf(schema, 'running')}) then 'serve'
        else 'paused'
      end as wanted,
      ${toRun(schema)} as run, array(select number from (${selectPresent(schema)}) as each) as present,
      ${found} as found`;
}

function toRun(schema: string): string {
  return `concat_ws('/', extract(epoch from pg_postmaster_start_time()),
    (select oid from pg_database where datname = current_database()), to_regclass('${schema}.platform')::oid)`;
}
