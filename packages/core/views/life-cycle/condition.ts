import { gapKinds, type Gap } from './gap.ts';

export const conditions = ['current', 'behind', 'lacks-parked-events', 'being-built', ...gapKinds] as const;
export type Condition = (typeof conditions)[number];

interface Standing {
  /** Whether there are rows that can be read. */
  isBuilt: boolean;
  gaps: Gap[];
  /** The numbers of events that are parked, and that an operator has dropped. */
  parked: number;
  dropped: number;
  behind: number;
}

/** Sums up the rows of a view or a projection. Of several troubles it names the gravest. */
export function conditionOf({ isBuilt, gaps: [gap], parked, dropped, behind }: Standing): Condition {
  if (!isBuilt) return 'being-built';
  if (gap) return gap.kind;
  if (parked > 0) return 'lacks-parked-events';
  if (dropped > 0) return 'not-whole';
  return behind > 0 ? 'behind' : 'current';
}

/** Puts a condition into words. A browser can import this file. */
export function describeCondition(condition: Condition): string {
  return condition === 'current' ? 'up to date' : condition.replaceAll('-', ' ');
}
