import type { Clock } from '@tradewind/chassis/clock.ts';
import type { HttpRequest, HttpResponse } from '@tradewind/chassis/http/client.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { PublicRoute } from '@tradewind/core/systems/runtime/manifest.ts';
import { Admission } from '@tradewind/resilience/admission.ts';
import { refusal } from '@tradewind/resilience/errors.ts';

/** The part of a start's time until its deadline after which it is given up. */
const GIVEN_UP_AFTER = 0.8;
/**
 * A start is refused if it would wait beyond the part `expected` of its time. The pace of a line is judged only after
 * `judgedAfterMs`, so that a burst or a short stall refuses nothing.
 */
const USUALLY = { expected: 0.3, judgedAfterMs: 1_000 };
/** A line that has had to refuse is kept short, until it has refused nothing for `lastsMs`. A long one would settle no more. */
const OVERLOAD = { expected: 0.025, judgedAfterMs: 150, lastsMs: 2_000 };
/**
 * A line is also overloaded if it has been longer than that for `forMs`, and has grown by `factor` meanwhile. A burst shrinks,
 * and the line of callers who each wait for their answer keeps its length.
 */
const GROWTH = { forMs: 1_500, factor: 1.2 };
/** The part of the limit that holds while the process is behind. */
const SHARE_WHILE_BEHIND = 0.25;
const RETRY_AFTER_MS = 1_000;

export interface StartLimits {
  /** The paths whose `POST` starts a saga. */
  paths: string[];
  /** How many starts a service works on at a time. */
  inFlight: number;
  /** Whether the sagas that have begun are short of CPU, or new connections wait for it. Fewer new ones then begin. */
  isBehind?(): boolean;
}

export const STARTS_IN_FLIGHT = 20;

/** Finds the routes of these services that start sagas. */
export function startLimitsOf(services: readonly DeclaredService[], inFlight = STARTS_IN_FLIGHT): StartLimits {
  const served = services.flatMap(({ parts }) => parts.flatMap(({ serves }) => serves ?? []));
  return { paths: served.filter(({ action }) => action === 'start').map(({ route }) => route.path), inFlight };
}

/** Returns the function that finds the line of a route, if the route starts a saga. Each service has one line. */
export function createStartLines(limits: StartLimits | undefined, clock: Clock) {
  const [paths, lines] = [new Set(limits?.paths), new Map<string, StartLine>()];
  return ({ method, path, service }: PublicRoute): StartLine | undefined => {
    if (!limits || method !== 'POST' || !paths.has(path)) return undefined;
    if (!lines.has(service)) lines.set(service, new StartLine(limits, clock));
    return lines.get(service);
  };
}

/**
 * Lets a service begin sagas no faster than it goes on with them. A start is answered after its first commit, so the limits
 * of requests do not bound the work that it leaves behind. Unpaced, starts fill each commit, and few sagas end.
 */
class StartLine {
  readonly #limits: StartLimits;
  readonly #clock: Clock;
  readonly #admission: Admission;
  /** When each waiting start has come, and how many had passed by then. The oldest is first. */
  readonly #waiting = new Set<{ since: number; passed: number }>();
  #passed = 0;
  #overloadedUntil = -Infinity;
  /** Set while the line is long: its length at the beginning of the present period. */
  #long: { since: number; length: number } | undefined;

  constructor(limits: StartLimits, clock: Clock) {
    this.#limits = limits;
    this.#clock = clock;
    this.#admission = new Admission({ clock, limit: limits.inFlight, queue: Infinity, refuse });
  }

  /**
   * Sends a start in its turn. A burst waits, but under a lasting overload further starts are refused at once. A caller who
   * has less in flight than others goes first.
   * @param signal aborts when the client has gone
   * @throws CodedError `overloaded`, or as `send`
   */
  async run(request: HttpRequest, signal: AbortSignal | undefined, send: () => Promise<HttpResponse>) {
    await (this.#admission.isFree ? this.#admission.enter(request) : this.#wait(request, signal));
    try {
      return await send();
    } finally {
      this.#passed += 1;
      const share = this.#limits.isBehind?.() ? SHARE_WHILE_BEHIND : 1;
      this.#admission.resize(Math.ceil(share * this.#limits.inFlight), Infinity);
      this.#admission.leave();
    }
  }

  async #wait({ deadline, isWithinShare }: HttpRequest, signal: AbortSignal | undefined): Promise<void> {
    const now = this.#clock.now();
    if (!isWithinShare) this.#refuseIfLong(deadline - now);
    const own = { since: this.#clock.elapsed(), passed: this.#passed };
    this.#waiting.add(own);
    try {
      const priority = isWithinShare ? 1 : 0;
      await this.#admission.enter({ deadline: now + GIVEN_UP_AFTER * (deadline - now), priority, signal });
    } finally {
      this.#waiting.delete(own);
    }
  }

  #refuseIfLong(leftMs: number): void {
    const now = this.#clock.elapsed();
    const { expected, judgedAfterMs } = this.#hasGrown(leftMs) || now < this.#overloadedUntil ? OVERLOAD : USUALLY;
    if (this.#expectedWaitMs(judgedAfterMs) <= expected * leftMs) return;
    this.#overloadedUntil = now + OVERLOAD.lastsMs;
    throw refuse();
  }

  #hasGrown(leftMs: number): boolean {
    const [before, now] = [this.#long, { since: this.#clock.elapsed(), length: this.#waiting.size }];
    const isLong = this.#expectedWaitMs(OVERLOAD.judgedAfterMs) > OVERLOAD.expected * leftMs;
    if (isLong && before && now.since - before.since < GROWTH.forMs) return false;
    this.#long = isLong ? now : undefined;
    return isLong && before !== undefined && now.length > GROWTH.factor * before.length;
  }

  /** Estimates the wait at the end of the line, from its pace since the oldest of its starts has come. */
  #expectedWaitMs(judgedAfterMs: number): number {
    const [oldest] = this.#waiting;
    const ms = oldest ? this.#clock.elapsed() - oldest.since : 0;
    return oldest && ms >= judgedAfterMs ? (this.#waiting.size * ms) / (this.#passed - oldest.passed) : 0;
  }
}

function refuse() {
  return refusal('overloaded', RETRY_AFTER_MS);
}
