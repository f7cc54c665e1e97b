import { createHook } from 'node:async_hooks';
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { getCallSites } from 'node:util';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { isUsersFile } from '@tradewind/run/loader/user-modules.ts';

/** A nondeterministic call by the user's code, such as reading the real clock, which no seed can replay. */
export interface Escape {
  kind: 'clock' | 'randomness' | 'timer' | 'network' | 'io';
  /** The function that was called, such as `Date.now`. */
  what: string;
  /** The call's `file:line`; undefined if a library made it with none of the user's code on the stack. */
  place: string | undefined;
}

const FRAMES = 40;
/** Matches callers whose use of the clock is harmless: metrics and logs do not affect a run. */
const HARMLESS = /\/node_modules\/(prom-client|pino)\/|^node:internal\/console/;
/** Node.js' names of the async resources that wait for the event loop, which does not turn during a run. */
const RESOURCES: [RegExp, Pick<Escape, 'kind' | 'what'>][] = [
  [/^(Timeout|Immediate)$/, { kind: 'timer', what: 'a timer of Node.js' }],
  [/^(UDP|GETADDRINFO|QUERYWRAP|TCPSERVER)/, { kind: 'network', what: 'a socket' }],
  [/^(FSREQ|FILEHANDLE)/, { kind: 'io', what: 'a file' }],
  [/^(PROCESSWRAP|WORKER)$/, { kind: 'io', what: 'a process or thread' }],
];

/** Notes where the user's code in this thread reads the real clock or randomness, and keeps it from the network. */
export class RealWorld {
  /**
   * Whether modules are still loading. Until that ends, only calls from the user's own lines count, not those of
   * libraries.
   */
  isLoading = true;
  readonly #found = new Map<string, Escape>();

  constructor() {
    const watch = this.#watch.bind(this);
    const webCrypto = Object.getPrototypeOf(crypto.webcrypto) as object;
    watch('clock', 'Date', Date, ['now']);
    watch('clock', 'performance', Object.getPrototypeOf(performance) as object, ['now']);
    watch('clock', 'process.hrtime', process.hrtime, ['bigint']);
    watch('clock', 'process', process, ['hrtime', 'uptime']);
    watch('randomness', 'Math', Math, ['random']);
    watch('randomness', 'crypto', crypto, ['randomUUID', 'randomBytes', 'randomInt', 'randomFill', 'randomFillSync']);
    watch('randomness', 'crypto', webCrypto, ['randomUUID', 'getRandomValues']);
    watch('io', 'crypto.subtle', Object.getPrototypeOf(crypto.subtle) as object, [
      'digest',
      'sign',
      'verify',
      'importKey',
    ]);
    watch('timer', '', globalThis, ['setTimeout', 'setInterval']);
    watch('network', '', globalThis, ['fetch']);
    watch('network', 'socket', net.Socket.prototype, ['connect']);
    this.#watchDate();
    syncBuiltinESMExports();
    replaceImmediates();
  }

  /** Runs `work`, and also records every resource that it leaves to the event loop. This is slower. */
  async closely<T>(work: () => Promise<T>): Promise<T> {
    const hook = createHook({
      init: (_, type) => {
        const [, use] = RESOURCES.find(([pattern]) => pattern.test(type)) ?? [];
        if (use) this.#note(use.kind, use.what);
      },
    }).enable();
    try {
      return await work();
    } finally {
      hook.disable();
    }
  }

  /** The nondeterministic calls recorded so far, one for each place and kind. */
  get escapes(): Escape[] {
    return [...this.#found.values()];
  }

  #watch(kind: Escape['kind'], ownerName: string, owner: object, names: string[]): void {
    for (const name of names) {
      const what = ownerName ? `${ownerName}.${name}` : name;
      const watched = new Proxy(Reflect.get(owner, name) as (...args: unknown[]) => unknown, {
        apply: (real, self, args) => {
          this.#note(kind, what);
          if (kind !== 'network') return Reflect.apply(real, self, args);
          const refusal = new Error(`the simulation has no network, and ${what} was called`);
          if (name === 'fetch') return Promise.reject(refusal);
          throw refusal;
        },
      });
      Reflect.set(owner, name, watched);
    }
  }

  #watchDate(): void {
    const watched: DateConstructor = new Proxy(Date, {
      construct: (real, args, target) => {
        if (args.length === 0) this.#note('clock', 'new Date()');
        return Reflect.construct(real, args, target === watched ? real : target) as object;
      },
      apply: (real) => (this.#note('clock', 'Date()'), real()),
    });
    globalThis.Date = Date.prototype.constructor = watched;
  }

  #note(kind: Escape['kind'], what: string): void {
    const [own, ...callers] = getCallSites(FRAMES);
    const frames = callers.filter(({ scriptName }) => scriptName !== own?.scriptName);
    const at = frames.findIndex(({ scriptName }) => isUsersFile(toUrl(scriptName)));
    const between = at < 0 ? frames : frames.slice(0, at);
    const isExcused =
      at < 0 ||
      between.some(({ scriptName }) => (this.isLoading ? !scriptName.startsWith('node:') : HARMLESS.test(scriptName)));
    if (isExcused && kind !== 'network') return;
    const frame = frames[at];
    const place = frame && `${path.relative('.', fileURLToPath(toUrl(frame.scriptName)))}:${frame.lineNumber}`;
    if (!this.#found.has(`${kind} ${place}`)) this.#found.set(`${kind} ${place}`, { kind, what, place });
  }
}

/**
 * Replaces `setImmediate` with `nextTick`, which does fire during a run. Libraries such as Express use it only to
 * yield.
 */
function replaceImmediates(): void {
  const setImmediate = (task: (...args: unknown[]) => void, ...args: unknown[]) => {
    const immediate = { isCleared: false, ref: () => immediate, unref: () => immediate };
    process.nextTick(() => immediate.isCleared || task(...args));
    return immediate;
  };
  const clearImmediate = (immediate: unknown) => void Object.assign(asRecord(immediate), { isCleared: true });
  Object.assign(globalThis, { setImmediate, clearImmediate });
}

function toUrl(script: string): string {
  return path.isAbsolute(script) ? pathToFileURL(script).href : script;
}
