import type { RawResponse } from '@tradewind/chassis/http/raw.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { registerTallied, type Tally } from '@tradewind/chassis/tallied-metrics.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';

/** Each kind of refusal is logged at most this often, since anybody can cause one. */
const LOG_INTERVAL_MS = 10_000;

interface WebhookRefusal {
  status: number;
  code: string;
  detail?: string | undefined;
}

/**
 * Counts and logs the requests to webhooks that get no success, whoever has refused them. Otherwise only the provider
 * would know, and it gives up in the end.
 */
export class WebhookRefusals {
  readonly #runtime: ServiceRuntime;
  readonly #tallyOf: (labels: { webhook: string; code: string }) => Tally;
  readonly #lastLines = new Map<Tally, { at: number; count: number }>();

  constructor(runtime: ServiceRuntime) {
    this.#runtime = runtime;
    const help = 'Requests to a webhook that got no success, by the code of their problem.';
    const description = { name: 'webhook_refusals_total', help, labelNames: ['webhook', 'code'] };
    this.#tallyOf = registerTallied('counter', description, runtime.metrics);
  }

  noteResponse(webhook: string, { status, body }: RawResponse): void {
    this.note(webhook, { status, ...readProblem(body) });
  }

  note(webhook: string, { status, code, detail }: WebhookRefusal): void {
    const { clock, logger } = this.#runtime;
    const tally = this.#tallyOf({ webhook, code });
    tally.value += 1;
    const last = this.#lastLines.get(tally) ?? { at: -Infinity, count: 0 };
    if (clock.elapsed() - last.at < LOG_INTERVAL_MS) return;
    this.#lastLines.set(tally, { at: clock.elapsed(), count: tally.value });
    const fields = { webhook, status, code, detail, requests: tally.value - last.count };
    logger.warn(fields, `a request to the webhook ${webhook} was answered with ${status} ${code}`);
  }
}

/** Reads the code of a problem. Its detail is left out if it is a service's, since that may quote the delivery. */
function readProblem(body: RawResponse['body']): Omit<WebhookRefusal, 'status'> {
  try {
    const { code, detail } = asRecord(JSON.parse(body.toString()));
    if (typeof code !== 'string') return { code: 'unknown' };
    return code === 'body-too-large' ? { code, detail: String(detail) } : { code };
  } catch {
    return { code: 'unknown' };
  }
}
