import { withoutData } from '@tradewind/messages/envelope.ts';
import type { DeadLetter, Sift } from './port.ts';

/** Makes the list of `Tasks.deadLetters` from the dead letters that an adapter reads one by one. */
export class SiftedLetters {
  readonly kept: DeadLetter[] = [];
  readonly #sift: Sift;
  #left: number;

  constructor(limit: number, sift: Sift = (letter) => letter) {
    this.#left = limit;
    this.#sift = sift;
  }

  /** How many more letters may be read. */
  get left(): number {
    return this.#left;
  }

  /** @returns whether the list goes on */
  add(letter: DeadLetter): boolean {
    const sifted = this.#left > 0 ? this.#sift(letter) : 'end';
    if (typeof sifted === 'object') this.kept.push(sifted);
    this.#left = sifted === 'end' ? 0 : this.#left - 1;
    return this.#left > 0;
  }
}

/** Keeps all of a dead letter but the data of its message, which may have a megabyte. */
export function outlineOf(letter: DeadLetter): DeadLetter {
  return { ...letter, envelope: withoutData(letter.envelope) };
}
