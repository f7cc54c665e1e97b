import type { Moment } from '../story/moment.ts';

/** Pseudo-processes that stand as the source of trace lines which no real process writes. */
export const faultSource = { name: 'fault', index: 99_999 };
export const clientSource = { name: 'client', index: 88_888 };

/**
 * Records what happens in a run, in order: always as a hash and, on request, as text lines and as moments for the
 * failure report.
 */
export class Trace {
  /** The number of port calls so far. */
  calls = 0;
  readonly lines: string[] | undefined;
  readonly moments: ({ atMs: number } & Moment)[] | undefined;
  readonly #now: () => number;
  #a = 0x811c9dc5 | 0;
  #b = 0x9e3779b9 | 0;

  constructor(now: () => number, traced: boolean) {
    this.#now = now;
    this.lines = traced ? [] : undefined;
    this.moments = traced ? [] : undefined;
  }

  /** A hash of everything recorded. It is equal for two runs that went the same way. */
  get hash(): string {
    return [this.#a, this.#b].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
  }

  /**
   * Records a step of the run.
   * @param about gives its details, and is called only when lines are kept
   */
  note(who: { name: string; index: number }, what: string, about?: () => string): void {
    this.#mix(who.index, what);
    if (!this.lines) return;
    const more = about?.() ?? '';
    this.lines.push(`${formatTime(this.#now())}  ${who.name.padEnd(17)} ${what}${more === '' ? '' : `  ${more}`}`);
  }

  /**
   * Records a moment for the failure report.
   * @param moment called only when moments are kept
   */
  tell(moment: () => Moment): void {
    this.moments?.push({ atMs: this.#now() / 1_000, ...moment() });
  }

  #mix(who: number, what: string): void {
    let hash = this.#a ^ who;
    for (let index = 0; index < what.length; index += 1) hash = Math.imul(hash ^ what.charCodeAt(index), 0x01000193);
    this.#a = Math.imul(hash ^ this.#now(), 0x01000193);
    this.#b = Math.imul(this.#b ^ this.#a, 0x85ebca6b) ^ (this.#b >>> 13);
  }
}

/** Formats microseconds as seconds with six decimals. */
function formatTime(us: number): string {
  return (us / 1_000_000).toFixed(6).padStart(11);
}
