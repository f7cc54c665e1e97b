interface SeenEndpoint {
  /** When the replica last answered a request or a probe. */
  answeredAt: number;
  /** When the replica last refused a connection, broke one or failed to answer, if ever. */
  failedAt: number | undefined;
  /** Whether a request was refused or interrupted since the replica's last answer. */
  gone: boolean;
  /** The number of requests that wait for an answer from the replica, and since when none of them got one. */
  waiting: number;
  waitingSince: number;
  /** When a caller last gave up on the replica because it stayed silent. */
  leftAt: number | undefined;
}

/** A replica that answered within this time is certainly up. */
const JUST_MS = 150;
/** A caller that gives up on a replica retries elsewhere at the next tick of its clock, within this time. */
const TIMER_MS = 2;

/** The state of a service's replicas, as one caller could know it from the network. */
export class SeenEndpoints {
  readonly #endpoints: Map<string, SeenEndpoint>;
  readonly #silentMs: number;

  /** @param silentMs the time without an answer after which the caller must know that a replica hangs */
  constructor(origins: readonly string[], silentMs: number) {
    this.#silentMs = silentMs;
    this.#endpoints = new Map(
      origins.map((origin) => [
        origin,
        {
          answeredAt: -Infinity,
          failedAt: undefined,
          gone: false,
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
    endpoint.gone ||= gone;
  }

  givenUp(origin: string, now: number): void {
    const endpoint = this.#endpoints.get(origin);
    if (!endpoint) return;
    if (this.seemsStuck(origin, now)) endpoint.leftAt = now;
    endpoint.waiting -= 1;
  }

  /** Returns why the balancer must not choose this replica now, or undefined if it may. */
  whyEjected(origin: string, now: number): string | undefined {
    if (this.#endpoints.get(origin)?.gone) return 'has refused or broken a connection, and answered nothing since';
    return this.#silenceMs(origin, now) > this.#silentMs ? 'has answered nothing for long' : undefined;
  }

  /** Whether the replica must look stuck to its callers: its connections fail, or it has been silent for a moment. */
  seemsStuck(origin: string, now: number): boolean {
    const { gone, leftAt } = this.#endpoints.get(origin) ?? {};
    return gone || (leftAt !== undefined && now - leftAt <= TIMER_MS) || this.#silenceMs(origin, now) >= JUST_MS;
  }

  #silenceMs(origin: string, now: number): number {
    const endpoint = this.#endpoints.get(origin);
    return endpoint && endpoint.waiting > 0 ? now - endpoint.waitingSince : 0;
  }

  /** Returns the replicas that are certainly healthy: they have never failed, and have just answered. */
  well(now: number): string[] {
    return [...this.#endpoints].flatMap(([origin, { failedAt, answeredAt }]) =>
      failedAt === undefined && now - answeredAt < JUST_MS ? [origin] : [],
    );
  }

  get size(): number {
    return this.#endpoints.size;
  }
}
