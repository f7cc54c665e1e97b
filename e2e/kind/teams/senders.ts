import { describeFailures, type Client, type RequestOptions } from '../../../test/bed/client.ts';
import type { Verdict } from '../../../test/bed/experiment.ts';

/** Sends parcels, of which some are too dear for billing, and some cannot be routed. */
export class Senders {
  /** The outcome that each accepted parcel must have. */
  readonly expected = new Map<string, string>();
  readonly #client: Client;

  constructor(client: Client) {
    this.#client = client;
  }

  readonly visit = (number: number) => this.send(`p-${number}`, [{ town: 'Atlantis' }, { cents: 20_000 }][number % 8]);

  async send(parcelId: string, flaw?: object, options?: RequestOptions): Promise<void> {
    const { ok } = await this.#client.send('/parcels', { parcelId, cents: 490, town: 'Bergen', ...flaw }, options);
    if (ok) this.expected.set(parcelId, flaw ? 'cancelled' : 'confirmed');
  }

  async judge(): Promise<Verdict> {
    const wrong = [];
    for (const [id, expected] of this.expected) {
      const { outcome } = await this.#client.call<{ outcome?: string }>(`/parcels/${id}`);
      if (outcome !== expected) wrong.push(`${id} is ${outcome}`);
    }
    const failures = this.#client.failures.filter(({ request }) => request === 'POST /parcels');
    const says = `${this.expected.size} accepted; wrong outcomes: ${wrong.join(', ') || 'none'}; failed requests: ${describeFailures(failures)}`;
    return { holds: wrong.length + failures.length === 0, says };
  }
}
