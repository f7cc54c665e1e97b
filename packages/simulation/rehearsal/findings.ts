import { Acceptances, type Occurrence } from './accepted.ts';

/** One kind of difference between two versions, with the streams, rows or sagas that have it. */
export interface Finding {
  /** A `note` is what a release usually means to change. */
  level: 'difference' | 'note';
  /** The part or event, such as `the aggregate shows.show`. */
  subject: string;
  /** What differs, such as `price has another value`. */
  what: string;
  count: number;
  examples: { id: string; detail: string }[];
}

export type Kind = Pick<Finding, 'level' | 'subject' | 'what'>;

const MAX_EXAMPLES = 3;
/** A state that is keyed by ids would otherwise give a kind of difference for each id. */
const MAX_KINDS = 8;

export class Findings {
  readonly #all = new Map<string, Finding>();
  readonly #acceptances: Acceptances;

  constructor(acceptances = new Acceptances()) {
    this.#acceptances = acceptances;
  }

  /** Whether a case of a difference is meant, and so is no finding. */
  isAccepted({ level, subject, what }: Kind, occurrence: Occurrence): boolean {
    return level === 'difference' && this.#acceptances.accepts(`${subject}: ${what}`, occurrence);
  }

  addUnlessAccepted(kind: Kind, occurrence: Occurrence, detail?: string): void {
    if (!this.isAccepted(kind, occurrence)) this.add(kind, occurrence.id, detail);
  }

  add(kind: Kind, id: string, detail = ''): void {
    const { level, subject } = kind;
    const keyOf = (what: string) => `${level} ${subject} ${what}`;
    const isFull = () =>
      this.list().filter((each) => each.level === level && each.subject === subject).length >= MAX_KINDS;
    const what = this.#all.has(keyOf(kind.what)) || !isFull() ? kind.what : 'more differs';
    const finding = this.#all.get(keyOf(what)) ?? { level, subject, what, count: 0, examples: [] };
    this.#all.set(keyOf(what), finding);
    finding.count += 1;
    if (finding.examples.length < MAX_EXAMPLES) finding.examples.push({ id, detail });
  }

  /** Lists the differences, and then the notes. */
  list(): Finding[] {
    return [...this.#all.values()].sort((a, b) => Number(a.level === 'note') - Number(b.level === 'note'));
  }
}
