import { DAY_MS } from '../../../packages/upkeep/retention/conformance/calendar.ts';

/** What the manual promises of each mark. Times are by the database's clock, and periods in days. */
export class Model {
  /** `endedAt` is Infinity for what never ends. */
  readonly #marks = new Map<string, { tenant: string; endedAt: number; mayBeGone?: true }>();
  /** The periods that have been released, each until a day after the next one, or until that was confirmed. */
  #periods: { days: number; until: number }[] = [];

  write(name: string, tenant: string, endedAt: number): void {
    this.#marks.set(name, { tenant, endedAt });
  }

  release(days: number, now: number): void {
    this.#periods = [
      ...this.#periods.map((each) => ({ ...each, until: Math.min(each.until, now + DAY_MS) })),
      { days, until: Infinity },
    ];
  }

  pass(days: number, confirms: boolean, now: number): void {
    if (confirms && this.#periods.at(-1)?.days === days) this.#periods.splice(0, this.#periods.length - 1);
    const longest = Math.max(days, ...this.#periods.flatMap((each) => (each.until > now ? each.days : [])));
    for (const mark of this.#marks.values()) if (mark.endedAt < now - longest * DAY_MS) mark.mayBeGone = true;
  }

  delete(tenant: string): void {
    for (const mark of this.#marks.values()) if (mark.tenant === tenant) mark.mayBeGone = true;
  }

  namesOf(tenant: string): string[] {
    return [...this.#marks].flatMap(([name, mark]) => (mark.tenant === tenant ? name : []));
  }

  get staying(): string[] {
    return [...this.#marks].flatMap(([name, { mayBeGone }]) => (mayBeGone ? [] : name));
  }
}
