interface SeenEndpoint {
  /** Its last answer, to a request or a probe. */
  answeredAt: number;
  /** When it last refused, broke or did not answer something, if ever. */
  failedAt: number | undefined;
  /** A request was refused or broke since its last answer. */
  gone: boolean;
  /** When that began, the last time. */
  goneAt: number | undefined;
  /** What waits there for an answer, and since when none of it got any. */
  waiting: number;
  waitingSince: number;
  /** When somebody last gave up waiting there, after silence. */
  leftAt: number | undefined;
}

/** Who has just answered is there. */
const JUST_MS = 150;
/** Whoever leaves a replica sends elsewhere at the next tick of its clock. */
const TIMER_MS = 2;

/** What the network told one caller about the replicas of a service. */
export class SeenEndpoints {
  readonly #endpoints: Map<string, SeenEndpoint>;
  readonly #silentMs: number;

  /** @param silentMs after which a replica that answers nothing must be known to hang */
  constructor(origins: readonly string[], silentMs: number) {
    this.#silentMs = silentMs;
    this.#endpoints = new Map(
      origins.map((origin) => [
        origin,
        {
          answeredAt: -Infinity,
          failedAt: undefined,
          gone: false,
          goneAt: undefined,
          waiting: 0,
          waitingSince: 0,
          leftAt: undefined,
        },
      ]),
    );
  }

  asked(origin: string, now: number): void {
    const endpoint = this.#endpoints.get(origin);
    if (!endpoint) return;
    if (endpoint.waiting === 0) endpoint.waitingSince = now;
    endpoint.waiting += 1;
  }

  answered(origin: string, { well, now }: { well: boolean; now: number }): void {
    const endpoint = this.#endpoints.get(origin);
    if (!endpoint) return;
    endpoint.waiting -= 1;
    Object.assign(endpoint, { answeredAt: now, gone: false, waitingSince: now });
    if (!well) endpoint.failedAt = now;
  }

  failed(origin: string, { gone, now }: { gone: boolean; now: number }): void {
    const endpoint = this.#endpoints.get(origin);
    if (!endpoint) return;
    endpoint.waiting -= 1;
    endpoint.failedAt = now;
    if (gone && !endpoint.gone) endpoint.goneAt = now;
    endpoint.gone ||= gone;
  }

  givenUp(origin: string, now: number): void {
    const endpoint = this.#endpoints.get(origin);
    if (!endpoint) return;
    if (this.seemsStuck(origin, now)) endpoint.leftAt = now;
    endpoint.waiting -= 1;
  }

  /** Why nobody may choose it now; undefined if somebody may. */
  whyEjected(origin: string, now: number): string | undefined {
    if (this.#endpoints.get(origin)?.gone) return 'has refused or broken a connection, and answered nothing since';
    return this.#silenceMs(origin, now) > this.#silentMs ? 'has answered nothing for long' : undefined;
  }

  /** Whether its callers must think that it does nothing: its connections fail, or it has been silent for a moment. */
  seemsStuck(origin: string, now: number): boolean {
    const { gone, leftAt } = this.#endpoints.get(origin) ?? {};
    return gone || (leftAt !== undefined && now - leftAt <= TIMER_MS) || this.#silenceMs(origin, now) >= JUST_MS;
  }

  /** Whether it has just been found gone: what waited there then goes elsewhere, and its own connections may have broken as well. */
  justWent(origin: string, now: number): boolean {
    const { goneAt } = this.#endpoints.get(origin) ?? {};
    return goneAt !== undefined && now - goneAt <= TIMER_MS;
  }

  #silenceMs(origin: string, now: number): number {
    const endpoint = this.#endpoints.get(origin);
    return endpoint && endpoint.waiting > 0 ? now - endpoint.waitingSince : 0;
  }

  /** Replicas that are well beyond doubt: they have never failed, and have just answered. */
  well(now: number): string[] {
    return [...this.#endpoints].flatMap(([origin, { failedAt, answeredAt }]) =>
      failedAt === undefined && now - answeredAt < JUST_MS ? [origin] : [],
    );
  }

  get size(): number {
    return this.#endpoints.size;
  }
}
