const CONTROL =
  /^\s*(?:(?<begin>begin|start\s+transaction)\b[^;]*|(?:(?<commit>commit|end)|rollback|abort)(?:\s+(?:work|transaction))?)[\s;]*$/i;
const SAVEPOINT = 'savepoint tradewind_inner';

/** Turns the transactions that the user's code or its library begins into savepoints of the transaction around them. */
export class Savepoints {
  /** Set once a rollback has also taken back statements that were not part of its inner transaction. */
  hasLostWrites = false;
  readonly #open: { client: object; isAlone: boolean }[] = [];

  /** Returns the text to send in the place of a client's statement. */
  translate(text: string, client: object): string {
    for (const each of this.#open) each.isAlone &&= each.client === client;
    const control = CONTROL.exec(text)?.groups;
    if (!control) return text;
    if (control['begin']) {
      this.#open.push({ client, isAlone: this.#open.length === 0 });
      return SAVEPOINT;
    }
    const ended = this.#open.pop();
    if (control['commit']) return `release ${SAVEPOINT}`;
    this.hasLostWrites ||= !ended?.isAlone;
    return `rollback to ${SAVEPOINT}; release ${SAVEPOINT}`;
  }
}
