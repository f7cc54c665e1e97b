const CONTROL =
  /^(?:(?<begin>begin|start transaction)\b[^;]*|(?:(?<commit>commit|end)|rollback|abort)(?: work| transaction)?)[ ;]*$/;
/** Any other statement that begins so could end the transaction around it. */
const ENDING = /^(begin|start|commit|end|abort|prepare transaction|rollback(?!( work| transaction)? to ))\b/;
const SAVEPOINT = 'savepoint tradewind_inner';

/** Turns the transactions that the user's code or its library begins into savepoints of the transaction around them. */
export class Savepoints {
  /** Set once a rollback has also taken back statements that were not part of its inner transaction. */
  hasLostWrites = false;
  readonly #open: { client: object; isAlone: boolean }[] = [];

  /**
   * Returns the text to send in the place of a client's statement.
   * @throws RangeError for what no savepoint can do
   */
  translate(text: string, client: object): string {
    for (const each of this.#open) each.isAlone &&= each.client === client;
    const control = readControl(text);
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

function readControl(text: string): Record<string, string> | undefined {
  const words = text
    .replaceAll(/(--.*|\/\*[^]*?\*\/|\s)+/g, ' ')
    .replace(/^[ ;]+/, '')
    .toLowerCase();
  const control = CONTROL.exec(words)?.groups;
  if (!control && ENDING.test(words))
    throw new RangeError(
      'db is in a transaction already: send "begin", "commit" and "rollback" each alone, or leave them out',
    );
  if (control && /serializable|repeatable/.test(words))
    throw new RangeError('an inner transaction cannot choose its isolation level: lock its rows with "for update"');
  return control;
}
