import {
  callerFromClaims,
  defaultClaims,
  LISTENER_ROLE,
  type DeclaredCallers,
} from '@tradewind/chassis/auth/claims.ts';
import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';
import { IDENTIFY_PATH, verdictSchema, type Verdict } from '@tradewind/core/identify/protocol.ts';
import { saysDatabaseIsAway } from '../http/database-waits.ts';
import type { Credentials } from './credentials.ts';

/** A revoked session counts for this long at most. */
const KEPT_MS = 2_000;
/** An event stream or a WebSocket outlives its session by this time at most, and that of one question. */
const WATCH_EVERY_MS = 30_000;
const GATEWAY: Caller = { role: 'service', name: 'gateway' };

/** The caller whom credentials name, or else the reason why they name nobody. */
export type Session = { caller: Caller } | { caller?: undefined; reason: string };

interface Options {
  service: string;
  declared: DeclaredCallers;
  ask(request: HttpRequest, caller: Caller): Promise<HttpResponse>;
  clock: Clock;
  timeoutMs: number;
}

/** Asks a system's `identify` who calls, and remembers each user for a moment. Requests that come together share one question. */
export class Sessions {
  readonly #options: Options;
  /** By their credentials, and in the order in which they expire. */
  readonly #known = new Map<string, { session: Promise<Session>; until: number }>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** The service that has the `identify`. */
  get service(): string {
    return this.#options.service;
  }

  /** Returns what is known of these credentials without a further question. */
  recall({ json }: Credentials): Promise<Session> | undefined {
    const now = this.#options.clock.elapsed();
    for (const [key, { until }] of this.#known) {
      if (until > now) break;
      this.#known.delete(key);
    }
    return this.#known.get(json)?.session;
  }

  /** @throws Problem `store-unavailable` · `service-unavailable` · `internal`, or as `ask` */
  find(credentials: Credentials, traceparent?: string): Promise<Session> {
    const known = this.recall(credentials);
    if (known) return known;
    const session = this.#ask(credentials, traceparent);
    this.#known.set(credentials.json, { session, until: this.#options.clock.elapsed() + KEPT_MS });
    // A session may begin at any time, so only a user is remembered.
    const forget = () => this.#known.get(credentials.json)?.session === session && this.forget(credentials);
    session.then(({ caller }) => caller ?? forget(), forget);
    return session;
  }

  forget({ json }: Credentials): void {
    this.#known.delete(json);
  }

  /**
   * Calls `end` once the credentials no longer name this caller with these rights, or that cannot be confirmed.
   * @returns a function that stops watching
   */
  watch(credentials: Credentials, caller: Caller, end: () => void): () => void {
    const { clock } = this.#options;
    let isStopped = false;
    const check = async () => {
      const now = await this.find(credentials).catch(() => undefined);
      if (isStopped) return;
      if (JSON.stringify(now?.caller) === JSON.stringify(caller)) cancel = later();
      else end();
    };
    const later = () => clock.after(WATCH_EVERY_MS, () => void check());
    let cancel = later();
    return () => {
      isStopped = true;
      cancel();
    };
  }

  async #ask({ json }: Credentials, traceparent: string | undefined): Promise<Session> {
    const { service, ask, clock, timeoutMs } = this.#options;
    const headers = {
      'x-caller': 'service:gateway',
      'content-type': 'application/json',
      ...(traceparent && { traceparent }),
    };
    const question = { service, method: 'POST', path: IDENTIFY_PATH, headers, body: json, repeatable: true };
    const answer = await ask({ ...question, deadline: clock.now() + timeoutMs }, GATEWAY);
    const { status, body } = answer;
    if (status === 200) return this.#toSession(verdictSchema.parse(JSON.parse(body.toString())));
    // Such as a cookie with a character that cannot be stored.
    if (status === 400 || status === 422) return { reason: 'The credentials are malformed.' };
    if (status === 500) throw new Problem('internal', `The identify of ${service} has failed. Its log says why.`);
    const code = saysDatabaseIsAway(answer) ? 'store-unavailable' : 'service-unavailable';
    throw new Problem(code, `${service} cannot say who calls at the moment.`);
  }

  #toSession({ user, reason = 'The credentials name nobody.' }: Verdict): Session {
    if (!user) return { reason };
    const { customer: sub, roles = ['customer'], tenant } = user;
    const role = roles.filter((each) => each !== LISTENER_ROLE);
    const caller = callerFromClaims({ sub, role, tenant }, defaultClaims, this.#options.declared);
    return caller?.role === 'customer' ? { caller } : { reason: 'The user has no role that this system knows.' };
  }
}
