import type { Clock } from '@tradewind/chassis/clock.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { BrokerConnectionError, type KafkaOauth, type KafkaToken } from '../broker-connection.ts';

const FETCH_WITHIN_MS = 10_000;
/** How long a connection waits for a new token while the old one is valid. A heartbeat may be waiting behind it. */
const RENEW_WITHIN_MS = 1_000;

type TokenOptions = Pick<KafkaOauth, 'fetchToken'> & { clock: Clock; logger?: Logger | undefined };

/** Shares one token among the connections of a log, and renews it after half of its life. */
export class TokenCache {
  readonly #options: TokenOptions;
  #held: { token: string; renewAt: number; expiresAt: number } | undefined;
  #fetching: Promise<string> | undefined;

  constructor(options: TokenOptions) {
    this.#options = options;
  }

  /** While the provider fails, the old token serves until it expires. @throws BrokerConnectionError */
  async get(): Promise<string> {
    const { clock, logger } = this.#options;
    const held = this.#held;
    if (held && clock.now() < held.renewAt) return held.token;
    const fetching = (this.#fetching ??= this.#fetch().finally(() => (this.#fetching = undefined)));
    if (!held || clock.now() + RENEW_WITHIN_MS >= held.expiresAt) return fetching;
    return within(clock, RENEW_WITHIN_MS, fetching, "the token's provider").catch((err: unknown) => {
      logger?.warn({ err }, 'the token for Kafka is not renewed yet');
      return held.token;
    });
  }

  /** Drops a token that a broker has refused. */
  forget(token: string): void {
    if (this.#held?.token === token) this.#held = undefined;
  }

  async #fetch(): Promise<string> {
    const { clock, fetchToken } = this.#options;
    const ending = new AbortController();
    try {
      const asking: Promise<KafkaToken> = fetchToken(ending.signal);
      const { token, expiresAt = 0 } = await within(clock, FETCH_WITHIN_MS, asking, 'its provider');
      this.#held = { token, expiresAt, renewAt: (clock.now() + expiresAt) / 2 };
      return token;
    } catch (error) {
      const kind = error instanceof BrokerConnectionError ? error.kind : 'disconnected';
      throw new BrokerConnectionError(kind, `there is no token for Kafka: ${errorMessage(error)}`);
    } finally {
      ending.abort();
    }
  }
}

/** Limits the wait for an answer. @throws BrokerConnectionError `disconnected` */
export function within<Answer>(clock: Clock, ms: number, answer: Promise<Answer>, who: string): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const cancel = clock.after(ms, () =>
      reject(new BrokerConnectionError('disconnected', `${who} did not answer within ${ms} ms`)),
    );
    answer.then(resolve, reject).finally(cancel);
  });
}
