import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { DEFAULT_KEYS_KEPT } from '@tradewind/chassis/http/keys-kept.ts';
import type { ClientReply, ClientRequest } from '@tradewind/client/client.ts';
import { INTERRUPTED, UncertainOutcome } from './terminal.ts';

/** Statuses that do not say whether an earlier attempt under the same key took effect. */
const INCONCLUSIVE_STATUSES = [401, 403, 429];

/** Tracks whether the changes that a command asked for took effect. */
export class ChangeOutcome {
  readonly #key: string | undefined;
  /** Whether an attempt may have taken effect without any response confirming it yet. */
  #doubtful = false;
  /** Whether at least one change is known to have been made. */
  #changed = false;

  constructor(key: string | undefined) {
    this.#key = key;
  }

  markUncertain({ method }: ClientRequest): void {
    this.#doubtful ||= method !== 'GET';
  }

  recordReply({ method }: ClientRequest, { status }: ClientReply): void {
    if (method === 'GET' || status >= 500 || INCONCLUSIVE_STATUSES.includes(status)) return;
    this.#doubtful = false;
    this.#changed ||= status < 300;
  }

  /** Waits for a response. At Ctrl-C, it throws an error that says that the outcome is unknown. */
  async unlessInterrupted<T>(answer: Promise<T>, stop: AbortSignal): Promise<T> {
    const { promise, reject } = Promise.withResolvers<never>();
    const interrupt = () =>
      reject(new UncertainOutcome(`interrupted before the answer came; ${this.#advice()}`, INTERRUPTED));
    stop.addEventListener('abort', interrupt, { once: true });
    try {
      return await Promise.race([answer, promise]);
    } finally {
      stop.removeEventListener('abort', interrupt);
    }
  }

  /**
   * Returns the error to show to the user. After a change, or a possible one, it says that something was or may have
   * been done.
   */
  explain(error: unknown): unknown {
    if (error instanceof UncertainOutcome || !(this.#doubtful || this.#changed)) return error;
    const why = errorMessage(error);
    return new UncertainOutcome(
      `${why}; ${this.#doubtful ? 'the change may have been made anyway' : 'what was asked for before that is done'}: ${this.#advice()}`,
    );
  }

  #advice(): string {
    return this.#key === undefined
      ? 'look before you run it again'
      : `run the same command with --key ${this.#key} to learn the outcome; nothing is done twice while the key is kept (${DEFAULT_KEYS_KEPT} by default)`;
  }
}
