import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { DeliverWebhook } from '@tradewind/core/parts/part.ts';
import { toMilliseconds } from '@tradewind/messages/duration.ts';
import { chance } from '../plan/draw.ts';
import type { Simulation } from '../runtime/simulation.ts';
import type { Clients } from './clients.ts';
import { toRawContent, type GatewayReply } from './gateway-client.ts';

/** The waits before a provider sends a refused delivery again. */
const RETRY_AFTER_MS = [1_000, 5_000, 30_000, 300_000];
export const DUPLICATE_CHANCE = 0.2;

/**
 * Sends the webhooks of simulated ports as their providers would. A provider is outside the system, so its delivery
 * outlives the process whose call has caused it.
 */
export class Providers {
  readonly #simulation: Simulation;
  readonly #clients: Clients;
  readonly #random;

  constructor(simulation: Simulation, clients: Clients) {
    this.#simulation = simulation;
    this.#clients = clients;
    this.#random = seededRandom(`${simulation.seed}:providers`);
  }

  deliverAs(who: string): DeliverWebhook {
    return (path, body, headers = {}, { after } = {}) => {
      const delayMs = after === undefined ? 0 : toMilliseconds(after, 'the "after" of a delivery');
      const send = () => {
        const signed = typeof headers === 'function' ? headers(this.#simulation.clock.now()) : headers;
        return this.#clients.gateway.send({ method: 'POST', path, who, raw: toRawContent(body, signed) });
      };
      this.#clients.start(async () => {
        await this.#clients.sleep(delayMs, who);
        const { status, text } = await this.#sendUntilTaken(send, who);
        if (status < 300 && chance(this.#random, DUPLICATE_CHANCE)) await send();
        // A 409 is the decision of an aggregate. Any other refusal means that port and webhook do not fit.
        if (status >= 300 && status !== 409) {
          const detail = `POST ${path} is answered with ${status}: ${text.slice(0, 300)}`;
          this.#clients.report({ invariant: 'webhooks-are-taken', subject: who, detail });
        }
      });
    };
  }

  async #sendUntilTaken(send: () => Promise<GatewayReply>, who: string): Promise<GatewayReply> {
    let reply = await send();
    for (const ms of RETRY_AFTER_MS) {
      if (reply.status < 300) break;
      await this.#clients.sleep(ms, who);
      reply = await send();
    }
    return reply;
  }
}
