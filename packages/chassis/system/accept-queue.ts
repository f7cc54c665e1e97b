import { subscribe, unsubscribe } from 'node:diagnostics_channel';

const CHANNEL = 'net.server.socket';
/** After this many turns in a row with a new connection, further ones probably wait. */
const TURNS = 3;

/**
 * Tells whether new connections wait in the kernel. Node accepts one in each turn of its loop, so a process with long turns
 * leaves them there for seconds, where nothing can refuse their requests.
 */
export class AcceptQueue {
  #turns = 0;
  #hasAccepted = false;

  constructor() {
    subscribe(CHANNEL, this.#noteConnection);
  }

  get isBackedUp(): boolean {
    return this.#turns >= TURNS;
  }

  close(): void {
    unsubscribe(CHANNEL, this.#noteConnection);
  }

  readonly #noteConnection = (): void => {
    if (this.#turns === 0 && !this.#hasAccepted) setImmediate(this.#endTurn);
    this.#hasAccepted = true;
  };

  readonly #endTurn = (): void => {
    this.#turns = this.#hasAccepted ? this.#turns + 1 : 0;
    this.#hasAccepted = false;
    if (this.#turns > 0) setImmediate(this.#endTurn);
  };
}
