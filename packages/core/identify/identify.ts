import { mayNameHeader } from '@tradewind/chassis/http/named-headers.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { Part } from '../parts/part.ts';
import type { Lookups, Usable } from '../routes/own-route-types.ts';
import { partsOf, unplayedIn } from '../routes/own-route.ts';
import type { DeclaredService } from '../services/service.ts';
import type { Identification } from './protocol.ts';

/** The values that a request has for the headers and cookies that `identify` names. It has at least one of them. */
export interface Credentials<Header extends string = string, Cookie extends string = string> {
  headers: Partial<Record<Lowercase<Header>, string>>;
  cookies: Partial<Record<Cookie, string>>;
}

/** A user of the product. */
export interface User {
  /** The id that `owner` compares. */
  customer: string;
  /** Default: `customer`. The system lists any other role in its `roles`. */
  roles?: readonly string[] | undefined;
  tenant?: string | undefined;
}

export interface IdentifyDefinition<Given = Credentials, Used = Usable> {
  /** Names the tenant in whose data `caller` looks things up. The user then belongs to it. */
  tenantOf?(credentials: Given): string | undefined;
  /** Returns the user, or nothing if the credentials name nobody. It must have no effect. */
  caller(credentials: Given, context: Lookups<Used>): User | undefined | Promise<User | undefined>;
}

export interface Identify extends Part<undefined, never> {
  readonly kind: 'identify';
  readonly definition: IdentifyDefinition & Omit<Identification, 'service'> & { uses: readonly Usable[] };
}

const OPTIONS: KnownOptions<Identify['definition']> = {
  headers: 'plain',
  cookies: 'plain',
  uses: 'plain',
  tenantOf: 'guard',
  caller: 'plain',
};

/**
 * Declares how the gateway learns who calls from a session cookie, an API key or a token of the product's own.
 * @throws CodedError `declaration-invalid`
 */
export function identify<
  const Header extends string = never,
  const Cookie extends string = never,
  const Uses extends readonly Usable[] = [],
>(
  given: {
    /** The headers that `caller` reads, such as `authorization` or `x-api-key`. */
    headers?: readonly Header[];
    /** The cookies that `caller` reads. */
    cookies?: readonly Cookie[];
    uses?: Uses;
  } & IdentifyDefinition<NoInfer<Credentials<Header, Cookie>>, Uses[number]>,
): Identify {
  const doubts = reviewOptions('identify', given, OPTIONS);
  const { headers = [], cookies = [], uses = [] } = given;
  if (![headers, cookies, uses].every(Array.isArray) || headers.length + cookies.length === 0)
    refuseDeclaration('identify needs a list of the "headers" or the "cookies" that it reads');
  if (typeof given.caller !== 'function') refuseDeclaration('identify needs the function "caller"');
  const definition = { ...given, uses, headers: headers.map(toHeaderName), cookies: [...cookies] };
  return {
    kind: 'identify',
    definition,
    uses: uses.flatMap(partsOf),
    unplayed: unplayedIn(uses),
    warnings: () => doubts,
  };
}

function toHeaderName(spelled: string): string {
  const name = String(spelled).toLowerCase();
  if (name === 'cookie') refuseDeclaration('identify names the header "cookie": list the names in "cookies"');
  if (name !== 'authorization' && !mayNameHeader(name))
    refuseDeclaration(`identify names the header "${name}", which the gateway does not take from a client`);
  return name;
}

export function isIdentify(part: { kind: string }): part is Identify {
  return part.kind === 'identify';
}

/** @throws CodedError `declaration-invalid` if the services have more than one `identify` */
export function identificationOf(services: readonly DeclaredService[]): Identification | undefined {
  const [first, second] = services.flatMap(({ name: service, parts }) =>
    parts.filter(isIdentify).map(({ definition: { headers, cookies } }) => ({ service, headers, cookies })),
  );
  if (first && second)
    refuseDeclaration(`a system has one identify, but ${first.service} and ${second.service} each have one: join them`);
  return first;
}
