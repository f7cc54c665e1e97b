/** Finds out whether all amounts of a file that name their currency are in the same one: the others are in it too. */
export class FileCurrency {
  /** Each, and whether it stands there by its code or by a sign that no other currency has. */
  readonly #found = new Map<string, boolean>();

  /** @param currencies that an amount can be in; none where it does not say */
  add([first, ...others]: string[]): void {
    if (first !== undefined && !this.#found.get(first)) this.#found.set(first, others.length === 0);
  }

  /** `isAssumed` where its sign is that of other currencies too. Undefined where there is none, or several. */
  get only(): { code: string; isAssumed: boolean } | undefined {
    const [found, ...others] = this.#found;
    return found && others.length === 0 ? { code: found[0], isAssumed: !found[1] } : undefined;
  }
}
