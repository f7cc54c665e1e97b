import type { Contract, EventIn, Named } from '@tradewind/messages/contract.ts';
import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { checkFieldOfSome } from '@tradewind/messages/named-field.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { dispatcher } from '../commands/dispatcher.ts';
import { toRouteSpec, type RouteSpec } from '../http/route.ts';
import type { Decided, NamesIn } from '../parts/own-events.ts';
import type { Part } from '../parts/part.ts';
import { toStoredName, type Renamable } from '../parts/stored-names.ts';
import type { Verification } from './verification.ts';

/** A command of a contract, or an event of it that has the field `Key`. */
export type WebhookMessage<C extends Contract, Key extends string> =
  ReturnType<C['commands'][keyof C['commands']]> | (EventIn<C> & { data: Record<Key, string> });

export interface WebhookDefinition<Header extends string, Delivery, Key, Result, Item>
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

/** What a part gets from `use(webhook)`. */
export interface WebhookInlet {
  /** Verifies and takes a delivery that has come without HTTP, as over a provider's socket. It throws where the route would refuse. */
  deliver(body: string | Uint8Array, headers?: Record<string, string>): Promise<void>;
}

export interface WebhookPart<
  Header extends string = string,
  Delivery extends object = object,
  Item = unknown,
> extends Part<WebhookInlet, never> {
  readonly kind: 'webhook';
  readonly name: string;
  readonly storedAs: string;
  readonly route: RouteSpec;
  readonly contract: Contract;
  readonly definition: WebhookDefinition<Header, Delivery, string, Decided<Named>, Item>;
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
): Part<WebhookInlet, NamesIn<Result> & keyof C['events']> {
  checkName('a webhook', name);
  const { path, headers, uses = [], bodyLimit } = definition;
  if (!Array.isArray(headers) || [definition.verify, definition.id, definition.handle].some((each) => !each))
    refuseDeclaration(`the webhook ${name} needs a list of headers, and the functions verify, id and handle`);
  checkChallenge(name, definition.challenge);
  if (definition.key !== undefined)
    checkFieldOfSome(`the key of the webhook ${name}`, definition.key, Object.values(contract.events));
  const doubts = reviewOptions(`the webhook ${name}`, definition, OPTIONS);
  const route = toRouteSpec('post', path, { roles: [], ...(bodyLimit !== undefined && { bodyLimit }) });
  if (route.params.length > 0) refuseDeclaration(`the path ${path} of the webhook ${name} cannot have parameters`);
  const storedAs = toStoredName('webhook', name, definition);
  const part: WebhookPart<Header, Delivery, Item> = {
    kind: 'webhook',
    name,
    storedAs,
    uses: [dispatcher, ...uses],
    warnings: () => doubts,
    needs: ({ service }) =>
      service === contract.service
        ? {}
        : refuseDeclaration(`${service} lists the webhook ${name}, which belongs to ${contract.service}`),
    route,
    contract,
    definition,
  };
  return part;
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
