import { get, type ClientRequest } from 'node:http';
import { mapInBatches } from '@tradewind/chassis/map-in-batches.ts';

/** An open event stream of a list of notes, which does not connect again. */
export class Reader {
  /** When each round was first seen, by `performance.now()`. */
  readonly seenAt = new Map<number, number>();
  hasEnded = false;
  #request: ClientRequest | undefined;

  /** Resolves with the first event. */
  open(url: string, token: string | undefined): Promise<this> {
    const headers = { accept: 'text/event-stream', ...(token && { authorization: `Bearer ${token}` }) };
    return new Promise((resolve, reject) => {
      this.#request = get(url, { headers, agent: false }, (response) => {
        if (response.statusCode !== 200) return reject(new Error(`${url}: ${response.statusCode}`));
        response.on('close', () => (this.hasEnded = true)).on('error', () => undefined);
        response.setEncoding('utf8').on('data', (text: string) => {
          for (const [, round] of text.matchAll(/"round":(\d+)/g))
            if (!this.seenAt.has(Number(round))) this.seenAt.set(Number(round), performance.now());
          if (text.includes('data: ')) resolve(this);
        });
      }).on('error', reject);
    });
  }

  close(): void {
    this.#request?.destroy();
  }
}

/** Opens a stream for each token, fifty at a time. */
export function openReaders(url: string, tokens: (string | undefined)[]): Promise<Reader[]> {
  return mapInBatches(tokens, 50, (token) => new Reader().open(url, token));
}
