import type { RequestLine } from '@tradewind/chassis/http/body-rules.ts';
import { generalProblems, type Problem } from '@tradewind/chassis/http/problem.ts';
import type { RawResponse } from '@tradewind/chassis/http/raw.ts';
import { LogThrottle } from '@tradewind/chassis/log-throttle.ts';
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
  readonly #lines: LogThrottle;
  readonly #webhookAt: (path: string) => string | undefined;

  /** @param webhookAt returns the name of the webhook that has a request's path */
  constructor(runtime: ServiceRuntime, webhookAt: (path: string) => string | undefined) {
    this.#webhookAt = webhookAt;
    this.#runtime = runtime;
    this.#lines = new LogThrottle(runtime.clock, LOG_INTERVAL_MS);
    const help = 'Requests to a webhook that got no success, by the code of their problem.';
    const description = { name: 'webhook_refusals_total', help, labelNames: ['webhook', 'code'] };
    this.#tallyOf = registerTallied('counter', description, runtime.metrics);
  }

  readonly noteResponse = ({ path }: RequestLine, { status, body }: RawResponse): void => {
    const webhook = this.#webhookAt(path);
    if (webhook) this.#note(webhook, { status, ...readProblem(body) });
  };

  /** Notes a request that the server has refused for its body, before any handler got it. */
  readonly noteProblem = ({ path }: RequestLine, { code, message: detail }: Problem): void => {
    const webhook = this.#webhookAt(path);
    if (webhook) this.#note(webhook, { status: generalProblems[code]?.status ?? 500, code, detail });
  };

  #note(webhook: string, { status, code, detail }: WebhookRefusal): void {
    this.#tallyOf({ webhook, code }).value += 1;
    // The service logs this refusal, with a reason that the gateway does not learn.
    if (code === 'webhook-unverified') return;
    const requests = this.#lines.count(`${webhook} ${code}`);
    if (requests === undefined) return;
    const fields = { webhook, status, code, detail, requests };
    this.#runtime.logger.warn(fields, `a request to the webhook ${webhook} was answered with ${status} ${code}`);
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
