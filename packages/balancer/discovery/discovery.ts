import type { Clock } from '@tradewind/chassis/clock.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Endpoint } from '../endpoint.ts';
import type { Address } from './address.ts';

export type ChangingAddress = Exclude<Address, { type: 'origin' }>;

export interface DiscoveryOptions {
  /** Finds the endpoints that an address has now, which may be none. Rejects if it cannot tell. */
  resolve(address: ChangingAddress): Promise<Endpoint[]>;
  clock: Clock;
  logger: Logger;
}

/** The interval between two lookups of an address. */
const INTERVAL_MS = 1_000;
/** A service that was not called for this long counts as unused. */
const UNUSED_AFTER_MS = 10_000;
/** The interval for the names of an unused service. It is shorter than the time in which a pod of the charts drains. */
const UNUSED_INTERVAL_MS = 4_000;
/** The first calls to an unused service wait for a lookup, but no longer than this. */
const WAIT_FOR_LOOKUP_MS = 100;

interface Source {
  address: Address;
  /** The endpoints from the address's last lookup. */
  endpoints: Endpoint[];
  /** How the last lookup ended, so that each change is logged once. */
  last?: 'found' | 'empty' | 'failed';
}

/** Keeps the endpoints of a service up to date, by looking up its addresses periodically. */
export class Discovery {
  readonly #options: DiscoveryOptions;
  readonly #closing = new AbortController();
  readonly #sources: Source[];
  #endpoints: readonly Endpoint[] = [];
  #replicas: string[] | undefined;
  #calledAt: number;
  #catchingUp: Promise<unknown> | undefined;
  /** Resolves when each address has been looked up once, successfully or not. */
  readonly started: Promise<unknown>;

  constructor(addresses: Address[], options: DiscoveryOptions) {
    this.#options = options;
    this.#calledAt = options.clock.elapsed();
    this.#sources = addresses.map((address) => ({
      address,
      endpoints: address.type === 'origin' ? [{ origin: address.origin }] : [],
    }));
    this.#endpoints = merge(this.#sources);
    this.started = Promise.all(
      this.#sources.map(async (source) => {
        const { address } = source;
        if (address.type === 'origin') return;
        await this.#resolve(address, source);
        void this.#repeat(address, source);
      }),
    );
  }

  /** The current endpoints. It is the same array until something changes. */
  get endpoints(): readonly Endpoint[] {
    return this.#endpoints;
  }

  /** The origins of the endpoints, without standbys; none if the only one is a fixed name, which may hide several replicas. */
  get replicas(): string[] {
    return (this.#replicas ??= listReplicas(this.#sources));
  }

  /**
   * Records that the service is called.
   * @returns what the call should wait for, if the service was unused, and its names may have other addresses by now
   */
  noteCall(): Promise<unknown> | undefined {
    const { clock } = this.#options;
    const stale = this.#isUnused ? this.#sources.filter(mayRest) : [];
    this.#calledAt = clock.elapsed();
    if (stale.length === 0) return this.#catchingUp;
    const resolutions = Promise.all(stale.map((source) => this.#resolve(source.address, source)));
    const waited = Promise.race([resolutions, clock.sleep(WAIT_FOR_LOOKUP_MS)]);
    return (this.#catchingUp = waited.finally(() => (this.#catchingUp = undefined)));
  }

  close(): void {
    this.#closing.abort();
  }

  get #isUnused(): boolean {
    return this.#options.clock.elapsed() - this.#calledAt >= UNUSED_AFTER_MS;
  }

  async #repeat(address: ChangingAddress, source: Source): Promise<void> {
    for (let round = 1; !this.#closing.signal.aborted; round += 1) {
      await this.#options.clock.sleep(INTERVAL_MS, this.#closing.signal);
      const isSkipped = this.#isUnused && mayRest(source) && (round * INTERVAL_MS) % UNUSED_INTERVAL_MS !== 0;
      if (!this.#closing.signal.aborted && !isSkipped) await this.#resolve(address, source);
    }
  }

  /**
   * Looks up one address. If a DNS name has no IP addresses, its endpoints are cleared, since the old IP addresses may
   * be reassigned to pods of another service. A failing name server or an empty file, which may be half written,
   * changes nothing.
   */
  async #resolve(address: ChangingAddress, source: Source): Promise<void> {
    const { resolve, logger } = this.#options;
    try {
      const endpoints = await resolve(address);
      if (endpoints.length === 0 && address.type === 'file') throw new Error('the file names no endpoint');
      if (endpoints.length === 0 && source.last !== 'empty') logger.warn({ address }, 'the name has no addresses');
      source.last = endpoints.length === 0 ? 'empty' : 'found';
      if (JSON.stringify(endpoints) === JSON.stringify(source.endpoints)) return;
      source.endpoints = endpoints;
      this.#endpoints = merge(this.#sources);
      this.#replicas = undefined;
    } catch (error) {
      if (source.last !== 'failed')
        logger.warn({ err: error, address }, 'the lookup failed: the last known endpoints stay');
      source.last = 'failed';
    }
  }
}

/** Whether an address is looked up less often while its service is unused: a name that has addresses. */
function mayRest(source: Source): source is Source & { address: ChangingAddress } {
  return source.address.type === 'dns' && source.last === 'found';
}

function listReplicas(sources: Source[]): string[] {
  const active = sources.filter(({ address }) => address.tier === 0);
  const origins = merge(active).map(({ origin }) => origin);
  const isFixedName = ({ address }: Source) => address.type === 'origin' && !address.origin.includes('//127.');
  return origins.length === 1 && active.some(isFixedName) ? [] : origins;
}

/** Merges the endpoints of all addresses. One that several addresses name is a standby only if all of them say so. */
function merge(sources: Source[]): Endpoint[] {
  const merged = new Map<string, Endpoint>();
  const all = sources.flatMap(({ address: { tier }, endpoints }) => endpoints.map((each) => ({ ...each, tier })));
  for (const endpoint of all.sort((one, other) => one.tier - other.tier))
    if (!merged.has(endpoint.origin)) merged.set(endpoint.origin, endpoint);
  return [...merged.values()];
}
