import { actAs } from '@tradewind/chassis/acting.ts';
import { defineRoute, type Route } from '@tradewind/chassis/http/route.ts';
import { z } from 'zod';
import { describeRoute } from '../../http/describe-route.ts';
import { toRouteSpec } from '../../http/route.ts';
import { answerRefusals } from '../../http/write-request.ts';
import type { PartContext, CreatedPart } from '../../parts/part.ts';
import type { WebhookInlet, WebhookPart } from '../webhook.ts';
import { Deliveries, OUTCOMES, type Entry } from './deliveries.ts';
import { Verifier, type Received } from './verifier.ts';

/** Creates the routes of a webhook, which answer challenges, verify a delivery and take its messages. */
export function createWebhook<Header extends string, Delivery extends object, Item>(
  { name, storedAs, route, contract, definition }: WebhookPart<Header, Delivery, Item>,
  context: PartContext,
): CreatedPart<WebhookInlet> {
  const { headers, key, bodyLimit, summary = `The webhook ${name}.` } = definition;
  const inlet = { name, storedAs, key, tenant: definition.tenant, commands: contract.commands };
  const deliveries = new Deliveries(context, { kind: 'webhook', ...inlet });
  const verifier = new Verifier(context, name, definition);
  const toEntry = (item: Item): Entry => ({
    id: () => definition.id(item),
    tenant: () => definition.tenant?.(item),
    messages: () => definition.handle(item),
  });
  const take = async (request: Received) => {
    const read = await verifier.read(request);
    if ('answer' in read) return read.answer;
    const entries = splitDelivery<Item>(name, read.delivery, definition).map(toEntry);
    const principal = { authtype: 'service_account', authid: name } as const;
    return {
      status: 200,
      body: { outcome: await actAs(principal, () => deliveries.take(entries, request.traceparent, request.raw?.body)) },
    };
  };
  const post = defineRoute({
    ...describeRoute(context, route, summary),
    method: 'POST',
    raw: true,
    tenanted: 'by-content',
    webhook: name,
    rawBody: `The delivery as its provider has signed it, of at most ${bodyLimit ? `${bodyLimit} bytes` : '100 KB'}.`,
    headers,
    responses: {
      200: { description: 'The delivery is verified.', schema: z.strictObject({ outcome: z.enum(OUTCOMES) }) },
      409: { description: 'Refused; `code` says why.', contentTypes: ['application/problem+json'] },
    },
    problems: ['webhook-unverified'],
    handle: (request) => answerRefusals(request, take(request)),
  });
  const deliver: WebhookInlet['deliver'] = async (body, given = {}) => {
    const inLowerCase = Object.entries(given).map(([header, value]) => [header.toLowerCase(), value] as const);
    await take({ raw: { body: Buffer.from(body) }, headers: Object.fromEntries(inLowerCase) });
  };
  const routes = definition.challenge?.inQuery ? [post, challengeRoute(context, post, verifier)] : [post];
  return { routes, value: { deliver } };
}

function challengeRoute(
  context: PartContext,
  post: Route,
  verifier: Pick<Verifier<string, unknown>, 'answerChallenge'>,
): Route {
  return {
    ...describeRoute(context, toRouteSpec('get', post.path, { roles: [] }), "Answers the provider's challenge."),
    method: 'GET',
    raw: true,
    tenanted: 'by-content',
    responses: { 200: { description: 'What the provider expects.', contentTypes: ['text/plain', 'application/json'] } },
    problems: ['webhook-unverified'],
    handle: (request) => verifier.answerChallenge(request),
  };
}

/** Returns the items of a delivery. Without `split`, the delivery is its only item, as the default of `Item` says. */
function splitDelivery<Item>(
  webhook: string,
  delivery: object,
  definition: { split?(delivery: object): unknown },
): Item[] {
  const items = definition.split ? definition.split(delivery) : [delivery];
  if (!Array.isArray(items)) throw new TypeError(`the function split of the webhook ${webhook} must return a list`);
  return items as Item[];
}
