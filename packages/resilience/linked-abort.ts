import { LightSignal } from '@tradewind/chassis/light-signal.ts';

/**
 * The key under which a signal stores its own LinkedAbort. An event listener for each link would cost more than all
 * policies.
 */
const source = Symbol('source');
type LinkedSignal = AbortSignal & { [source]?: LinkedAbort };

/**
 * An AbortController that also aborts when a given signal does. Its own signal is a LightSignal if the given one is.
 */
export class LinkedAbort {
  readonly signal: AbortSignal;
  readonly #controller: AbortController;
  readonly #outer: LinkedSignal | undefined;
  #inner: LinkedAbort[] | undefined;

  constructor(outer: AbortSignal | undefined) {
    this.#outer = outer;
    this.#controller = outer instanceof LightSignal ? new LightSignal() : new AbortController();
    const signal: LinkedSignal = this.#controller.signal;
    if (!(signal instanceof LightSignal)) signal[source] = this;
    this.signal = signal;
    if (!this.#outer) return;
    const owner = this.#outer[source];
    if (this.#outer.aborted) this.handleEvent();
    else if (owner) (owner.#inner ??= []).push(this);
    else this.#outer.addEventListener('abort', this);
  }

  abort(reason?: unknown): void {
    this.#controller.abort(reason);
    for (const each of this.#inner?.splice(0) ?? []) each.abort(reason);
  }

  /** Removes the link to the outer signal, which may live much longer than this one. */
  unlink(): void {
    const owner = this.#outer?.[source];
    if (!owner) return this.#outer?.removeEventListener('abort', this);
    const inner = owner.#inner ?? [];
    if (inner.at(-1) === this) inner.pop();
    else if (inner.includes(this)) inner.splice(inner.indexOf(this), 1);
  }

  handleEvent(): void {
    this.abort(this.#outer?.reason);
  }
}
