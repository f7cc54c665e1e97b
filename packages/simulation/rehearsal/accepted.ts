import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { z } from 'zod';
import { firstLineOf } from '../story/format.ts';

/** One case of a difference: the values that differ, and the aggregate, row or saga that has them. */
export interface Occurrence {
  id: string;
  before?: unknown;
  after?: unknown;
  /** The whole states or rows. */
  whole?: { before: unknown; after: unknown };
}

type Rule = (before: unknown, after: unknown, context: Pick<Occurrence, 'id' | 'whole'>) => unknown;

const entriesSchema = z.array(
  z.strictObject({
    difference: z
      .string()
      .regex(
        /^the (aggregate|view|saga|event) [^\s*]+: \S/,
        'copy it from the report, as in "the view sales.orders: …"',
      ),
    reason: z.string().trim().min(1, 'say why the difference is meant'),
    only: z.custom<Rule>((value) => typeof value === 'function', 'write a function (before, after) => boolean'),
  }),
  'its default export must be a list',
);

export type AcceptedDifference = z.infer<typeof entriesSchema>[number];

/** An entry with the number of cases that it has accepted. */
export interface Acceptance extends Omit<AcceptedDifference, 'only'> {
  count: number;
}

/**
 * Checks the default export of a file of accepted differences.
 * @throws CodedError `declaration-invalid`
 */
export function readAccepted(exported: unknown, file: string): AcceptedDifference[] {
  const { data, error } = entriesSchema.safeParse(exported);
  if (data) return data;
  const { path: [entry, field] = [], message } = error.issues[0] ?? {};
  const place = [file, typeof entry === 'number' && `entry ${entry + 1}`, field].filter(Boolean).join(', ');
  return refuseDeclaration(`${place}: ${message}`);
}

/** Decides which cases of a difference are meant, and remembers which entries were of use. */
export class Acceptances {
  readonly #entries: (AcceptedDifference & { pattern: RegExp; seen: number; count: number })[];

  constructor(entries: readonly AcceptedDifference[] = []) {
    this.#entries = entries.map((entry) => ({ ...entry, pattern: toPattern(entry.difference), seen: 0, count: 0 }));
  }

  /** @throws CodedError `declaration-invalid` if a rule throws */
  accepts(difference: string, { before, after, ...context }: Occurrence): boolean {
    const named = this.#entries.filter(({ pattern }) => pattern.test(difference));
    for (const entry of named) entry.seen += 1;
    const accepting = named.find((entry) => {
      try {
        return entry.only(before, after, context) === true;
      } catch (error) {
        return refuseDeclaration(`the rule for "${entry.difference}" throws for ${context.id}: ${firstLineOf(error)}`);
      }
    });
    if (accepting) accepting.count += 1;
    return accepting !== undefined;
  }

  /** Lists the entries that have accepted something, and those whose difference did not occur. */
  report(): { accepted: Acceptance[]; stale: string[] } {
    const used = this.#entries.filter(({ count }) => count > 0);
    return {
      accepted: used.map(({ difference, reason, count }) => ({ difference, reason, count })),
      stale: this.#entries.filter(({ seen }) => seen === 0).map(({ difference }) => difference),
    };
  }
}

/** In a path, `.*` stands for any key of an object, so that the file need not name ids. */
function toPattern(difference: string): RegExp {
  const literals = difference.split('.*').map((text) => RegExp.escape(text));
  return new RegExp(`^${literals.join('\\..+')}$`, 's');
}
