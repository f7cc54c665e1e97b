import { sql } from '../../../../test/harness/database.ts';

export const DAY_MS = 86_400_000;

const RealDate = Date;

/** Moves the clock of one database, and that of this process, so that a test can let months pass. */
export class Calendar {
  /** How far the clock of this process is ahead of the database's. */
  skewMs = 0;
  #passedMs = 0;
  readonly #url: string;

  private constructor(url: string) {
    this.#url = url;
    const now = () => this.now + this.skewMs;
    globalThis.Date = new Proxy(RealDate, {
      construct: (real, args, target) => Reflect.construct(real, args.length > 0 ? args : [now()], target),
      get: (real, name) => (name === 'now' ? now : Reflect.get(real, name)),
    });
  }

  /** The database must be empty, since the default of a column keeps the function that it was made with. */
  static async open(url: string): Promise<Calendar> {
    const replaced = Object.entries({ now: 'stable', statement_timestamp: 'stable', clock_timestamp: 'volatile' }).map(
      ([name, volatility]) => `
        alter function pg_catalog.${name}() rename to real_${name};
        create function pg_catalog.${name}() returns timestamptz language sql ${volatility} security definer
          as $$ select real_${name}() + pg_sequence_last_value('public.passed_ms') * interval '1 ms' $$`,
    );
    await sql(
      url,
      [`create sequence public.passed_ms minvalue 0; select setval('passed_ms', 0)`, ...replaced].join(';'),
    );
    return new Calendar(url);
  }

  /** The database's time. */
  get now(): number {
    return RealDate.now() + this.#passedMs;
  }

  async pass(days: number): Promise<void> {
    const passedMs = this.#passedMs + Math.round(days * DAY_MS);
    await sql(this.#url, `select setval('passed_ms', ${passedMs})`);
    this.#passedMs = passedMs;
  }

  close(): void {
    globalThis.Date = RealDate;
  }
}
