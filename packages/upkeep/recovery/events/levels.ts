import type { ImpliedLevel } from '@tradewind/core/parts/recovery.ts';
import type { Level, LevelAmounts, RecoveredBatch } from '@tradewind/event-store/port.ts';

/** By level name, the amounts that cannot be stored: negative ones, and those of a level that no event has created. */
export type Debts = Record<string, LevelAmounts>;

const AMOUNTS = ['free', 'held', 'spent'] as const;
const NOTHING: LevelAmounts = { free: 0, held: 0, spent: 0 };

/**
 * Applies the changes to levels, such as stock, that recovered events imply. The log has no order across partitions,
 * and may lack an event that released units, so an amount may go below zero here. The store then gets zero, and the
 * negative rest is kept in `Debts`.
 */
export class Levels {
  readonly #stored: Map<string, Level>;
  readonly #changed = new Map<string, Level>();

  /** @param stored the levels that have debts or may be changed, as far as they exist. */
  constructor(stored: Level[], debts: Debts) {
    this.#stored = new Map(stored.map((level) => [level.name, level]));
    for (const [name, debt] of Object.entries(debts)) this.#changed.set(name, add(this.#find(name), debt));
  }

  /** Whether the store would have accepted these changes at this point. */
  allow(changes: readonly ImpliedLevel[]): boolean {
    return changes.every((change) => {
      const after = this.#after(change);
      return after.data !== undefined && AMOUNTS.every((amount) => after[amount] >= 0 || (change[amount] ?? 0) >= 0);
    });
  }

  apply(changes: readonly ImpliedLevel[]): void {
    for (const change of changes) this.#changed.set(change.name, this.#after(change));
  }

  result(): { levels: RecoveredBatch['levels']; debts: Debts } {
    const levels: RecoveredBatch['levels'] = [];
    const debts: [string, LevelAmounts][] = [];
    for (const level of this.#changed.values()) {
      const kept = level.data === undefined ? NOTHING : amountsOf((amount) => Math.max(0, level[amount]));
      const debt = amountsOf((amount) => level[amount] - kept[amount]);
      if (!isEqual(debt, NOTHING)) debts.push([level.name, debt]);
      const { revision: expected = 0, ...before } = this.#stored.get(level.name) ?? { ...NOTHING, revision: 0 };
      if (level.data !== undefined && (level.revision > expected || !isEqual(kept, before)))
        levels.push({ ...level, ...kept, expected, revision: Math.max(level.revision, expected + 1) });
    }
    return { levels, debts: Object.fromEntries(debts) };
  }

  #after(change: ImpliedLevel): Level {
    const before = this.#find(change.name);
    const data = change.data ? change.data(before.data) : before.data;
    return { ...add(before, change), revision: before.revision + 1, data };
  }

  #find(name: string): Level {
    return this.#changed.get(name) ?? this.#stored.get(name) ?? { name, revision: 0, ...NOTHING, data: undefined };
  }
}

function add(level: Level, by: Partial<LevelAmounts>): Level {
  return { ...level, ...amountsOf((amount) => level[amount] + (by[amount] ?? 0)) };
}

function amountsOf(valueOf: (amount: keyof LevelAmounts) => number): LevelAmounts {
  return { free: valueOf('free'), held: valueOf('held'), spent: valueOf('spent') };
}

function isEqual(one: LevelAmounts, other: LevelAmounts): boolean {
  return AMOUNTS.every((amount) => one[amount] === other[amount]);
}

/** Formats a debt, such as `free -8`. */
export function describeDebt(debt: LevelAmounts): string {
  return AMOUNTS.flatMap((amount) => (debt[amount] === 0 ? [] : `${amount} ${debt[amount]}`)).join(', ');
}
