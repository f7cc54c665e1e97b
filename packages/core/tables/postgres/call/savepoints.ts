import { DEALLOCATE } from '../session-state.ts';
import { leadingWords } from '../sql-text.ts';

const CONTROL =
  /^(?:(?<begin>begin|start transaction)\b[^;]*|(?:(?<commit>commit|end)|rollback|abort)(?: work| transaction)?)[ ;]*$/;
/** Any other statement that begins so could end the transaction around it. */
const ENDING = /^(begin|start|commit|end|abort|prepare transaction|rollback(?!( work| transaction)? to ))\b/;
const OWN_SAVEPOINT = /^(savepoint|release|rollback)\b/;
const SAVEPOINT = 'savepoint tradewind_inner';

export interface Sender {
  /** Stands for the connection that the sender believes to have. */
  client: object;
  /** Whether that client is a whole pool with several statements in flight, which may belong to different tasks. */
  isShared: boolean;
}

interface Translation {
  text: string;
  /** Whether the statement is neither part of an inner transaction, nor about savepoints. */
  isPlain: boolean;
}

/** Turns the transactions that the user's code or its library begins into savepoints of the transaction around them. */
export class Savepoints {
  /** Set once a rollback has also taken back statements that were not part of its inner transaction. */
  hasLostWrites = false;
  readonly #open: { client: object; isAlone: boolean }[] = [];

  get isOpen(): boolean {
    return this.#open.length > 0;
  }

  /**
   * Says what to send in the place of a client's statement.
   * @param isAborted whether a statement has failed. A `commit` then rolls back, as that of a real transaction does.
   * @throws RangeError for what no savepoint can do
   */
  translate(text: string, { client, isShared }: Sender, isAborted: boolean): Translation {
    for (const each of this.#open) each.isAlone &&= each.client === client && !isShared;
    const words = leadingWords(text);
    const control = readControl(words);
    if (!control) return this.#translateOrdinary(text, words);
    if (control['begin']) {
      this.#open.push({ client, isAlone: !this.isOpen });
      return { text: SAVEPOINT, isPlain: false };
    }
    if (isAborted || !control['commit']) return { text: this.toRollback(), isPlain: false };
    this.#open.pop();
    return { text: `release ${SAVEPOINT}`, isPlain: false };
  }

  /** Ends the innermost transaction, and returns the text that rolls it back. */
  toRollback(): string {
    if (!this.#open.pop()?.isAlone) this.hasLostWrites = true;
    return `rollback to ${SAVEPOINT}; release ${SAVEPOINT}`;
  }

  #translateOrdinary(text: string, words: string): Translation {
    // The platform has prepared statements on the same connection.
    const sent = /^deallocate (prepare )?all\b/.test(words) ? DEALLOCATE : text;
    return { text: sent, isPlain: !this.isOpen && !OWN_SAVEPOINT.test(words) };
  }
}

function readControl(words: string): Record<string, string> | undefined {
  const control = CONTROL.exec(words)?.groups;
  if (!control && ENDING.test(words))
    throw new RangeError(
      'db is in a transaction already: send "begin", "commit" and "rollback" each alone, or leave them out',
    );
  if (control && /serializable|repeatable/.test(words))
    throw new RangeError('an inner transaction cannot choose its isolation level: lock its rows with "for update"');
  return control;
}
