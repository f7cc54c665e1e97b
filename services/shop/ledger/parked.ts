import type { ParkedOrder, ObservationOf } from './ledger-sources.ts';

/** Number of records that a consumer group has parked, and of the orders that they belong to. */
export interface ParkedRecords {
  group: string;
  orders: number;
  records: number;
}

/** Counts parked records by group. */
export class ParkedCounter {
  readonly #groups = new Map<string, ParkedRecords>();

  readonly on = { parked: ({ parked }: ObservationOf<'parked'>) => this.#add(parked) };

  get groups(): ParkedRecords[] {
    return [...this.#groups.values()];
  }

  #add({ group, records }: ParkedOrder): void {
    const known = this.#groups.get(group) ?? { group, orders: 0, records: 0 };
    this.#groups.set(group, { group, orders: known.orders + 1, records: known.records + records });
  }
}
