import { actAs } from '@tradewind/chassis/acting.ts';
import { subjectToId } from '@tradewind/chassis/auth/subject.ts';
import { defineRoute, type Route, type RouteRequest } from '@tradewind/chassis/http/route.ts';
import type { Contract, EventIn } from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { z } from 'zod';
import { guard } from '../runtime/commands/guard.ts';
import type { Decided, NamesIn } from '../commands/own-events.ts';
import type { Part, PartContext } from '../part.ts';
import { describeRoute } from '../routes/aggregate-routes.ts';
import { toRouteSpec } from '../routes/route.ts';
import { answerRefusals } from '../routes/write-request.ts';
import { toStoredName, type Renamable } from '../stored-names.ts';
import { toStoredTenant } from '../tenants/tenants.ts';
import { Deliveries, OUTCOMES, type Entry } from './deliveries.ts';
import { Verifier, type Verification } from './verifier.ts';

/** A command of a contract, or an event of it that has the field `Key`. */
type WebhookMessage<C extends Contract, Key extends string> =
  ReturnType<C['commands'][keyof C['commands']]> | (EventIn<C> & { data: Record<Key, string> });

interface WebhookDefinition<Header extends string, Delivery, Key, Result, Item>
  extends Renamable, Verification<Header, Delivery> {
  /** The path of the `POST` route. It has no parameters. */
  path: string;
  /** Ports and settings that `verify` gets from `use`. */
  uses?: readonly Part[];
  /** For a provider that sends batches: returns the items of a delivery. `id`, `tenant` and `handle` then get each item. */
  split?(delivery: NoInfer<Delivery>): readonly Item[];
  /** Returns the provider's id of the delivery or item, which its retries keep. */
  id(delivery: NoInfer<Item>): string;
  /** In a system with tenants: returns the tenant that a delivery is for. Take it from what the provider has signed. */
  tenant?(delivery: NoInfer<Item>): string;
  /**
   * Returns a command of an aggregate, an event, a list of those, or `undefined` to ignore the delivery. It must be pure.
   */
  handle(delivery: NoInfer<Item>): Result;
  /** If `handle` returns events: their field with the id of the saga, or other thing, that they are about. */
  key?: Key;
  /** The largest body in bytes, up to 16 MiB. Default 100 KB. */
  bodyLimit?: number;
  /** The route's summary in the OpenAPI document. */
  summary?: string;
}

const OPTIONS: KnownOptions<WebhookDefinition<string, unknown, unknown, unknown, unknown>> = {
  path: 'plain',
  headers: 'plain',
  uses: 'plain',
  verify: 'guard',
  challenge: 'plain',
  split: 'plain',
  id: 'plain',
  tenant: 'guard',
  handle: 'plain',
  key: 'plain',
  bodyLimit: 'plain',
  summary: 'plain',
  formerly: 'plain',
};

/**
 * Declares a route for a provider's callbacks. A verified delivery becomes commands or events, once for its id.
 * @throws CodedError `declaration-invalid`
 */
export function webhook<
  C extends Contract,
  Header extends string,
  Delivery extends object,
  Result extends Decided<WebhookMessage<C, NoInfer<Key>>>,
  Key extends string = 'the field that the option key names',
  Item = Delivery,
>(
  contract: C,
  name: string,
  definition: WebhookDefinition<Header, Delivery, Key, Result, Item>,
): Part<undefined, NamesIn<Result> & keyof C['events']> {
  checkName('a webhook', name);
  const { path, headers, uses = [], key, bodyLimit, summary = `The webhook ${name}.` } = definition;
  if (!Array.isArray(headers) || [definition.verify, definition.id, definition.handle].some((each) => !each))
    refuseDeclaration(`the webhook ${name} needs a list of headers, and the functions verify, id and handle`);
  checkChallenge(name, definition.challenge);
  const doubts = reviewOptions(`the webhook ${name}`, definition, OPTIONS);
  const route = toRouteSpec('post', path, { roles: [], ...(bodyLimit !== undefined && { bodyLimit }) });
  if (route.params.length > 0) refuseDeclaration(`the path ${path} of the webhook ${name} cannot have parameters`);
  const storedAs = toStoredName('webhook', name, definition);
  return {
    kind: 'webhook',
    name,
    storedAs,
    uses: [guard, ...uses],
    warnings: () => doubts,
    needs: ({ service }) =>
      service === contract.service
        ? {}
        : refuseDeclaration(`${service} lists the webhook ${name}, which belongs to ${contract.service}`),
    create(context) {
      if (context.tenants && !definition.tenant)
        refuseDeclaration(`the webhook ${name} needs the function tenant, since ${contract.service} has tenants`);
      const deliveries = new Deliveries(context, { name, storedAs, key, route });
      const verifier = new Verifier(context, name, definition);
      const toEntry = (item: Item): Entry => ({
        id: () => definition.id(item),
        tenant: () => context.tenants && toStoredTenant(context.tenants, readTenant(name, definition.tenant?.(item))),
        messages: () => [definition.handle(item) || []].flat(),
      });
      const take = async (request: RouteRequest) => {
        const read = await verifier.read(request);
        if ('answer' in read) return read.answer;
        const entries = splitDelivery<Item>(name, read.delivery, definition).map(toEntry);
        const principal = { authtype: 'service_account', authid: name } as const;
        return { status: 200, body: { outcome: await actAs(principal, () => deliveries.take(entries, request)) } };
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
      return { routes: definition.challenge?.inQuery ? [post, challengeRoute(context, post, verifier)] : [post] };
    },
  };
}

function checkChallenge(webhook: string, challenge: object | undefined): void {
  if (challenge === undefined) return;
  const entries = Object.entries(challenge);
  const isKnown = ([key, value]: [string, unknown]) =>
    ['inQuery', 'inDelivery'].includes(key) && typeof value === 'function';
  if (entries.length === 0 || !entries.every(isKnown))
    refuseDeclaration(
      `the challenge of the webhook ${webhook} must be an object with the function inQuery, inDelivery or both`,
    );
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

/** Reads a tenant as that of a token is read. */
function readTenant(webhook: string, tenant: unknown): string {
  if (typeof tenant === 'string' && tenant !== '' && tenant.isWellFormed()) return subjectToId(tenant);
  throw new TypeError(`the function tenant of the webhook ${webhook} must return a text that is not empty`);
}
