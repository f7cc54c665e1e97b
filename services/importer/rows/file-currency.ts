/**
 * Finds out whether all amounts with an explicit currency in a file have the same one. If so, the amounts without a
 * currency are assumed to be in that currency too.
 */
export class FileCurrency {
  /**
   * Each currency found, and whether it was named unambiguously, by its code or by a sign that no other currency has.
   */
  readonly #found = new Map<string, boolean>();

  /**
   * Records one amount.
   * @param currencies the currencies that it can be in; none if it names none
   */
  add([first, ...others]: string[]): void {
    if (first !== undefined && !this.#found.get(first)) this.#found.set(first, others.length === 0);
  }

  /**
   * The file's only currency; undefined if there is none, or several. `isAssumed` is set if other currencies have the
   * same sign.
   */
  get only(): { code: string; isAssumed: boolean } | undefined {
    const [found, ...others] = this.#found;
    return found && others.length === 0 ? { code: found[0], isAssumed: !found[1] } : undefined;
  }
}
