type Listener = Parameters<AbortSignal['addEventListener']>[1];

/**
 * An abort signal that is its own controller, and costs one small object. A signal of Node's takes microseconds to make,
 * and outlives the young generation of the heap. Give a LightSignal only to code that reads `aborted` and `reason` or
 * listens for `abort`: `fetch` and `AbortSignal.any` need `toNativeSignal`.
 */
export class LightSignal implements AbortSignal {
  aborted = false;
  reason: unknown;
  onabort: AbortSignal['onabort'] = null;
  /** Most signals have one listener at most, and need no array. */
  #first: Listener | undefined;
  #others: Listener[] | undefined;

  /** Lets a LightSignal stand in for an AbortController. */
  get signal(): this {
    return this;
  }

  abort(reason: unknown = new DOMException('This operation was aborted', 'AbortError')): void {
    if (this.aborted) return;
    this.aborted = true;
    this.reason = reason;
    this.dispatchEvent(new Event('abort'));
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }

  addEventListener(_: 'abort', listener: Listener): void {
    if (this.aborted || this.#first === listener || this.#others?.includes(listener)) return;
    if (this.#first) (this.#others ??= []).push(listener);
    else this.#first = listener;
  }

  removeEventListener(_: 'abort', listener: Listener): void {
    if (this.#first === listener) this.#first = this.#others?.shift();
    else if (this.#others?.includes(listener)) this.#others.splice(this.#others.indexOf(listener), 1);
  }

  /** Calls each listener once, in the order in which they were added. */
  dispatchEvent(event: Event): boolean {
    this.onabort?.(event);
    for (let listener = this.#first; listener; listener = this.#first) {
      this.removeEventListener('abort', listener);
      if (typeof listener === 'function') listener(event);
      else listener.handleEvent(event);
    }
    return true;
  }
}

/** Returns a native AbortSignal that aborts with the given signal, for third-party code. */
export function toNativeSignal(signal: AbortSignal): AbortSignal {
  if (!(signal instanceof LightSignal)) return signal;
  if (signal.aborted) return AbortSignal.abort(signal.reason);
  const controller = new AbortController();
  signal.addEventListener('abort', () => controller.abort(signal.reason));
  return controller.signal;
}
