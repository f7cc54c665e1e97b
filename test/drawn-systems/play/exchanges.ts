import type { Design } from '../design/design.ts';
import { partNamed } from '../design/lookups.ts';
import type { Action, Data, Visit } from '../design/visits.ts';
import type { Client, Reply, Request } from './client.ts';
import { toData, toRequest } from './requests.ts';

/** A moment of a run. Its number orders it among those of the same millisecond. */
export interface Moment {
  at: number;
  number: number;
}

/** An action of a visit, with what its client was told. */
export interface Exchange {
  action: Action;
  data: Data;
  request: Request;
  reply: Reply;
  sent: Moment;
  /** The end of time for a record of a source, whose producer is never told. */
  answered: Moment;
  /** The reply to the same request when it was sent again. */
  repeat?: Reply;
  /** For the read of a view: the write that it has waited for. */
  after?: Exchange;
}

const NEVER: Moment = { at: Infinity, number: Infinity };

/** Plays visits, and records what each request was told before the next began. That is the causal order. */
export class Exchanges {
  readonly all: Exchange[] = [];
  readonly #design: Design;
  readonly #client: Client;
  readonly #beatMs: number;
  #moments = 0;

  constructor(design: Design, client: Client, beatMs: number) {
    this.#design = design;
    this.#client = client;
    this.#beatMs = beatMs;
  }

  async play(visit: Visit): Promise<void> {
    const own: Exchange[] = [];
    for (const action of visit.actions) {
      const pauseMs = (action.afterMs ?? 0) + (action.afterBeats ?? 0) * this.#beatMs;
      if (pauseMs > 0) await this.#client.sleep(pauseMs);
      own.push(await this.#exchange(visit, action, own));
    }
  }

  async #exchange(visit: Visit, action: Action, earlier: Exchange[]): Promise<Exchange> {
    const request = toRequest(this.#design, visit, action);
    const after = this.#findWriteFor(action, earlier);
    if (after) request.path += `?after=${tokenOf(after.reply)}`;
    const sent = this.#now();
    const reply = await this.#client.send(request);
    const answered = request.inlet === 'source' ? NEVER : this.#now();
    const exchange: Exchange = {
      action,
      data: toData(this.#design, visit, action),
      request,
      reply,
      sent,
      answered,
      after,
    };
    this.all.push(exchange);
    if (action.isRepeated) await this.#repeat(exchange);
    return exchange;
  }

  /** A refusal is not stored, so a repeat may succeed. Its answer then is the one that counts. */
  async #repeat(exchange: Exchange): Promise<void> {
    const reply = await this.#client.send(exchange.request);
    if (exchange.reply.status < 300 || reply.status >= 300) exchange.repeat = reply;
    else Object.assign(exchange, { reply, answered: this.#now() });
  }

  /** Finds the visit's last write to an aggregate that a view folds, if the action reads that view. */
  #findWriteFor({ part }: Action, earlier: Exchange[]): Exchange | undefined {
    const view = partNamed(this.#design, part);
    if (view.kind !== 'view') return undefined;
    const folded = view.sources
      .map((source) => source.part)
      .filter((name) => partNamed(this.#design, name).kind === 'aggregate');
    return earlier.findLast(
      ({ action, request, reply }) => folded.includes(action.part) && request.method === 'POST' && tokenOf(reply),
    );
  }

  #now(): Moment {
    this.#moments += 1;
    return { at: this.#client.now(), number: this.#moments };
  }
}

function tokenOf({ status, headers, text }: Reply): string | undefined {
  return status === 200 ? (headers['tradewind-after'] ?? (JSON.parse(text) as { after?: string }).after) : undefined;
}
