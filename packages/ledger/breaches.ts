const KEPT = 10;

/** Counts breaches, and keeps the details of the first few. */
export class Breaches {
  readonly first: { subject: string; detail: string }[] = [];
  count = 0;

  /**
   * Records a breach.
   * @param subject the stream, key or id that is wrong.
   */
  add(subject: string, detail: string): void {
    this.count += 1;
    if (this.first.length < KEPT) this.first.push({ subject, detail });
  }
}
