/** A shorter value identifies nobody, and is part of most messages. */
export const MIN_LENGTH = 3;

/** Finds which of many values occur in a text, whatever their case. The time depends on the text, not on the number of values. */
export class TextIndex {
  readonly #byLowerCase = new Map<string, string[]>();
  readonly #lengthsByBeginning = new Map<string, Set<number>>();

  constructor(values: Iterable<string>) {
    for (const value of values) this.add(value);
  }

  /** @param value has at least `MIN_LENGTH` characters. */
  add(value: string): void {
    const lower = value.toLowerCase();
    const [spellings, beginning] = [this.#byLowerCase.get(lower), lower.slice(0, MIN_LENGTH)];
    if (spellings) return void spellings.push(value);
    this.#byLowerCase.set(lower, [value]);
    this.#lengthsByBeginning.set(
      beginning,
      (this.#lengthsByBeginning.get(beginning) ?? new Set<number>()).add(lower.length),
    );
  }

  findIn(text: string): string[] {
    const lower = text.toLowerCase();
    const found = new Set<string[] | undefined>();
    for (let at = 0; at + MIN_LENGTH <= lower.length; at += 1)
      for (const length of this.#lengthsByBeginning.get(lower.slice(at, at + MIN_LENGTH)) ?? [])
        if (at + length <= lower.length) found.add(this.#byLowerCase.get(lower.slice(at, at + length)));
    return [...found].flatMap((spellings) => spellings ?? []);
  }
}
