import { actAs } from '@tradewind/chassis/acting.ts';
import { subjectToId } from '@tradewind/chassis/auth/subject.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type RouteRequest } from '@tradewind/chassis/http/route.ts';
import { withoutTexts } from '@tradewind/chassis/private-texts.ts';
import type { Contract, EventIn, Named } from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { tenantField } from '@tradewind/messages/tenant.ts';
import { z } from 'zod';
import { guard } from '../runtime/commands/guard.ts';
import type { NamesIn } from '../commands/own-events.ts';
import type { Part, PartContext } from '../part.ts';
import { describeRoute } from '../routes/aggregate-routes.ts';
import { toRouteSpec } from '../routes/route.ts';
import { answerRefusals } from '../routes/write-request.ts';
import { toStoredName, type Renamable } from '../stored-names.ts';
import { toStoredTenant } from '../tenants/tenants.ts';
import { Deliveries, OUTCOMES } from './deliveries.ts';

/** A webhook's request, as its sender has sent it. */
interface WebhookRequest<Header extends string> {
  body: Buffer;
  /** The headers that the webhook names, spelled as it names them. */
  headers: Record<Header, string>;
}

interface VerifyContext extends Pick<PartContext, 'use' | 'runtime'> {
  /** The time in epoch milliseconds, for checking the age of a signature. */
  now: number;
}

type Unverified = false | null | undefined;

/** A command of a contract, or an event of it that has the field `Key`. */
type WebhookMessage<C extends Contract, Key extends string> =
  ReturnType<C['commands'][keyof C['commands']]> | (EventIn<C> & { data: Record<Key, string> });

interface WebhookDefinition<Header extends string, Delivery, Key, Result> extends Renamable {
  /** The path of the `POST` route. It has no parameters. */
  path: string;
  /** The headers that `verify` gets. A request that lacks one of them is refused. */
  headers: readonly Header[];
  /** Ports and settings that `verify` gets from `use`. */
  uses?: readonly Part[];
  /** Checks that the request is the provider's, and returns its content. To refuse it, throw, or return `false`. */
  verify(
    request: WebhookRequest<Header>,
    context: VerifyContext,
  ): Delivery | Unverified | Promise<Delivery | Unverified>;
  /** Returns the provider's id of the delivery, which its retries keep. */
  id(delivery: NoInfer<Delivery>): string;
  /** In a system with tenants: returns the tenant that a delivery is for. Take it from what the provider has signed. */
  tenant?(delivery: NoInfer<Delivery>): string;
  /** Returns a command of an aggregate, an event, or `undefined` to ignore the delivery. It must be pure. */
  handle(delivery: NoInfer<Delivery>): Result;
  /** If `handle` returns events: their field with the id of the saga, or other thing, that they are about. */
  key?: Key;
  /** The largest body in bytes, up to 16 MiB. Default 100 KB. */
  bodyLimit?: number;
  /** The route's summary in the OpenAPI document. */
  summary?: string;
}

/** A refused request is logged at most this often, since anybody can send one. */
const LOG_INTERVAL_MS = 10_000;

/**
 * Declares a route for a provider's callbacks. A verified delivery becomes a command or an event, once for its id.
 * @throws CodedError `declaration-invalid`
 */
export function webhook<
  C extends Contract,
  Header extends string,
  Delivery extends object,
  Result extends WebhookMessage<C, NoInfer<Key>> | undefined,
  Key extends string = 'the field that the option key names',
>(
  contract: C,
  name: string,
  definition: WebhookDefinition<Header, Delivery, Key, Result>,
): Part<undefined, NamesIn<Result> & keyof C['events']> {
  checkName('a webhook', name);
  const { path, headers, uses = [], key, bodyLimit, summary = `The webhook ${name}.` } = definition;
  if (!Array.isArray(headers) || [definition.verify, definition.id, definition.handle].some((each) => !each))
    refuseDeclaration(`the webhook ${name} needs a list of headers, and the functions verify, id and handle`);
  const route = toRouteSpec('post', path, { roles: [], ...(bodyLimit !== undefined && { bodyLimit }) });
  if (route.params.length > 0) refuseDeclaration(`the path ${path} of the webhook ${name} cannot have parameters`);
  const storedAs = toStoredName('webhook', name, definition);
  return {
    kind: 'webhook',
    name,
    storedAs,
    uses: [guard, ...uses],
    needs: ({ service }) =>
      service === contract.service
        ? {}
        : refuseDeclaration(`${service} lists the webhook ${name}, which belongs to ${contract.service}`),
    create(context) {
      if (context.tenants && !definition.tenant)
        refuseDeclaration(`the webhook ${name} needs the function tenant, since ${contract.service} has tenants`);
      const deliveries = new Deliveries(context, { storedAs, key, route });
      const verify = createVerifier(context, name, definition);
      const tenantOf = (delivery: Delivery) =>
        context.tenants && toStoredTenant(context.tenants, readTenant(name, definition.tenant?.(delivery)));
      const take = async (request: RouteRequest) => {
        const delivery = await verify(request);
        // With `true` for a delivery, `handle` would ignore every request, and the provider would not retry.
        if (typeof delivery !== 'object')
          throw new TypeError(`the function verify of the webhook ${path} must return the delivery as an object`);
        const message: Named | undefined = definition.handle(delivery);
        const outcome = message
          ? await actAs({ authtype: 'service_account', authid: name }, () =>
              deliveries.takeOnce(definition.id(delivery), message, { ...request, ...tenantField(tenantOf(delivery)) }),
            )
          : 'ignored';
        return { status: 200, body: { outcome } };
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
      return { routes: [post] };
    },
  };
}

/** Reads a tenant as that of a token is read. */
function readTenant(webhook: string, tenant: unknown): string {
  if (typeof tenant === 'string' && tenant !== '' && tenant.isWellFormed()) return subjectToId(tenant);
  throw new TypeError(`the function tenant of the webhook ${webhook} must return a text that is not empty`);
}

/** Creates the function that returns a request's delivery, or throws Problem `webhook-unverified`. */
function createVerifier<Header extends string, Delivery>(
  { use, runtime }: PartContext,
  name: string,
  definition: WebhookDefinition<Header, Delivery, unknown, unknown>,
): (request: RouteRequest) => Promise<Delivery> {
  const { clock, logger } = runtime;
  let loggedAt = -Infinity;
  return async ({ raw, headers: given }) => {
    const body = raw?.body ?? Buffer.alloc(0);
    const named = definition.headers.map((header) => [header, given[header.toLowerCase()]] as const);
    const headers = Object.fromEntries(named) as Record<Header, string>;
    try {
      const missing = named.find(([, value]) => value === undefined);
      if (missing) throw new Error(`the header ${missing[0]} is missing`);
      const delivery = await definition.verify({ body, headers }, { use, runtime, now: clock.now() });
      if (!delivery) throw new Error('verify has returned no delivery');
      return delivery;
    } catch (error) {
      if (error instanceof Problem || (error instanceof CodedError && error.canRetry)) throw error;
      if (clock.elapsed() - loggedAt >= LOG_INTERVAL_MS) {
        loggedAt = clock.elapsed();
        const err = withoutTexts(error, [Object.values(headers), body.toString()]);
        logger.warn({ code: 'webhook-unverified', webhook: name, err }, `the webhook ${name} has refused a request`);
      }
      throw new Problem('webhook-unverified', "The request failed verification; the service's log says why.");
    }
  };
}
