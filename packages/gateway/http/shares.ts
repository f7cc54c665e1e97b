import { identityOf } from '@tradewind/chassis/http/caller.ts';
import type { Caller } from '@tradewind/chassis/http/route.ts';

/** The part of a limit by which each step of standing, and a route's priority, may exceed it. */
const RESERVE = 0.1;

/** Who uses something that is shared. All callers without a tenant count as one tenant. */
export interface Party {
  tenant: string;
  caller: string;
}

/** @param client the address that tells anonymous callers apart. */
export function partyOf(caller: Caller, client = ''): Party {
  return { tenant: caller.tenant ?? '', caller: identityOf(caller) ?? `anonymous:${client}` };
}

/**
 * Counts who holds the slots of something that all callers share. Anybody may fill it, and gets no further slot then.
 * Those who hold less than an equal share still get in, by a reserve, so the slots pass to them as they become free.
 */
export class Shares {
  readonly limit: number;
  readonly #tenants = new Map<string, { taken: number; callers: Map<string, number> }>();
  #taken = 0;

  constructor(limit: number) {
    this.limit = limit;
  }

  get taken(): number {
    return this.#taken;
  }

  takenBy({ tenant, caller }: Party): number {
    return this.#tenants.get(tenant)?.callers.get(caller) ?? 0;
  }

  /**
   * Returns 2 if a further slot would leave the party's tenant within an equal share of those that are taken, 1 if it
   * would leave the caller within an equal share of their tenant's, and otherwise 0.
   */
  standingOf(party: Party): 0 | 1 | 2 {
    const tenant = this.#tenants.get(party.tenant);
    if (isWithinShare(tenant?.taken ?? 0, this.#tenants.size, this.#taken)) return 2;
    return tenant && isWithinShare(this.takenBy(party), tenant.callers.size, tenant.taken) ? 1 : 0;
  }

  /** Whether the party would get a slot now. */
  admits(party: Party, priority = 0): boolean {
    const limit = priority > 0 ? Math.floor(this.limit * (1 + RESERVE)) : this.limit;
    return this.#taken < limit || this.#taken < limit + this.standingOf(party) * Math.ceil(this.limit * RESERVE);
  }

  /** @returns a function that releases the slot; undefined if the party gets none. */
  enter(party: Party, priority = 0): (() => void) | undefined {
    if (!this.admits(party, priority)) return undefined;
    this.#count(party, 1);
    return () => this.#count(party, -1);
  }

  #count(party: Party, change: number): void {
    const tenant = this.#tenants.get(party.tenant) ?? { taken: 0, callers: new Map<string, number>() };
    const own = this.takenBy(party) + change;
    if (own > 0) tenant.callers.set(party.caller, own);
    else tenant.callers.delete(party.caller);
    tenant.taken += change;
    if (tenant.taken > 0) this.#tenants.set(party.tenant, tenant);
    else this.#tenants.delete(party.tenant);
    this.#taken += change;
  }
}

/** @param holders how many hold a slot now. One who holds none is counted in addition. */
function isWithinShare(own: number, holders: number, taken: number): boolean {
  return (own + 1) * (own > 0 ? holders : holders + 1) <= taken;
}
