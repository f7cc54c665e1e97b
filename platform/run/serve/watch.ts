import { hostname } from 'node:os';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { FindWork, FoundWork } from '@tradewind/chassis/postgres/pending-work.ts';
import type { Precondition } from '@tradewind/chassis/postgres/shared/preface.ts';
import { SILENCE_LIMIT_MS } from '@tradewind/chassis/postgres/standard.ts';
import type { RunningJob } from '@tradewind/chassis/scheduler/job.ts';
import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { Replicas } from '@tradewind/host/replicas/replicas.ts';
import { AWAITS_ADMISSION } from '../running-system/one-database/home.ts';
import { drawPresence, lockOf, selectPresent } from '../running-system/one-database/locks.ts';
import type { OneDatabase } from '../running-system/one-database/open.ts';

/** What the database says that its processes should do. */
export type Order = 'serve' | 'paused' | 'moved' | 'restored';

type Question = Parameters<FindWork>[0];

const PROBE = { everyMs: 30_000, withinMs: 5_000 };

interface Answer {
  wanted: Order;
  found: FoundWork[];
  run: string;
  present: string[];
}

/**
 * Polls the database by one statement, to find out whether the services should run, and which processes are present. It also
 * shows soon that a connection has been dropped in silence.
 */
export class Watch {
  readonly replicas: Replicas;
  readonly #database: OneDatabase;
  readonly #logger: Logger;
  readonly #presence: ReturnType<typeof drawPresence>;
  #run = '';
  #follow: ((order: Order) => void) | undefined;
  #probedAt = systemClock.elapsed();
  #isFailing = false;
  #isAnswered = false;
  #job: RunningJob | undefined;

  constructor(database: OneDatabase, logger: Logger) {
    this.#database = database;
    this.#logger = logger;
    this.#presence = drawPresence(database.schema);
    this.replicas = new Replicas(database.session, String(this.#presence.number), systemClock);
    database.session.on('lost', () => (this.#isAnswered = false));
    database.session.on('pause', () => this.#job?.runSoon());
  }

  /** Whether the last poll was answered, and its session still lasts. */
  get isAnswered(): boolean {
    return this.#isAnswered && !this.#isFailing;
  }

  /** A text that changes whenever the database may have gone back: with a restart, a failover or a restore. */
  get run(): string {
    return this.#run;
  }

  /** Returns the condition that the database is still the one of the last poll. */
  pinRun(): Precondition {
    return { holds: `${toRun(this.#database.schema)} = '${this.#run}'`, reason: 'the log may have gone back' };
  }

  /** Calls `follow` after each poll. It must not throw, and the polls go on while it acts. */
  start(follow: (order: Order) => void): void {
    this.#follow = follow;
    this.#job = this.replicas.startPolling(() => this.poll());
  }

  /** Tells a command that waits for a pause that the services of this process have stopped. */
  async confirmStop(): Promise<void> {
    // If the session is lost, its locks are gone too.
    await this.#database.session.query('select pg_advisory_unlock_all()').catch(() => undefined);
    this.#job?.runSoon();
  }

  async stop(): Promise<void> {
    this.#follow = undefined;
    this.replicas.scheduler.wakeProcess();
    await this.#job?.stop();
  }

  /** @param question makes the poll a scan for work too */
  async poll(question?: Question): Promise<FoundWork[]> {
    const { wanted, found, run, present } = await this.#ask(question).catch((err: unknown) => {
      if (!this.#isFailing && this.#follow) this.#logger.warn({ err }, 'the database does not answer');
      this.#isFailing = true;
      throw err;
    });
    if (this.#isFailing) this.#logger.info('the database answers again');
    [this.#isFailing, this.#isAnswered] = [false, true];
    this.replicas.notePresent(present, { mayTakeOver: wanted === 'serve' && run === this.#run });
    this.#run = run;
    this.#probeIfDue();
    this.#follow?.(wanted);
    return found;
  }

  async #ask(question: Question | undefined): Promise<Answer> {
    const { session, schema } = this.#database;
    const name = `tradewind ${hostname().slice(0, 44)}:${process.pid}`;
    const values = [...(question?.values ?? []), name, this.replicas.isServing];
    const text = toPoll(schema, this.#presence.lock, values.length, question?.found ?? `'[]'::json`);
    const [answer] = await session.query<Answer>(text, values, question ? 'poll-and-scan' : 'poll');
    if (!answer) throw new Error('a poll has found no row');
    return answer;
  }

  #probeIfDue(): void {
    if (systemClock.elapsed() - this.#probedAt < PROBE.everyMs) return;
    this.#probedAt = systemClock.elapsed();
    // A connection that fails here is replaced, and the services report an outage themselves.
    this.#database.pool.probe(PROBE.withinMs).catch(() => undefined);
  }
}

/**
 * Builds the statement of a poll. It also takes the process's locks, so that a new session has them again. If the polls
 * cease, the server ends the session, and with it the locks.
 * @param parameters counts the statement's values. The last two are the process's name, and whether its services run.
 */
function toPoll(schema: string, presence: string, parameters: number, found: string): string {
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
