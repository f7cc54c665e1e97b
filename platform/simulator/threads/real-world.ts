import { createHook } from 'node:async_hooks';
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { getCallSites } from 'node:util';
import { isUsersFile } from '@tradewind/access/user-modules.ts';

/** A use of the real world by the user's code: no seed can replay it. */
export interface Escape {
  kind: 'clock' | 'randomness' | 'timer' | 'network' | 'io';
  /** Such as `Date.now`. */
  what: string;
  /** `file:line`; undefined if a library did it with none of the user's code on the stack. */
  place: string | undefined;
}

const FRAMES = 40;
/** Metrics and logs read the clock, and change nothing of a run. */
const HARMLESS = /\/node_modules\/(prom-client|pino)\/|^node:internal\/console/;
/** What Node.js calls the resources that wait for the event loop, which does not turn during a run. */
const RESOURCES: [RegExp, Pick<Escape, 'kind' | 'what'>][] = [
  [/^(Timeout|Immediate)$/, { kind: 'timer', what: 'a timer of Node.js' }],
  [/^(UDP|GETADDRINFO|QUERYWRAP|TCPSERVER)/, { kind: 'network', what: 'a socket' }],
  [/^(FSREQ|FILEHANDLE)/, { kind: 'io', what: 'a file' }],
  [/^(PROCESSWRAP|WORKER)$/, { kind: 'io', what: 'a process or thread' }],
];

/** Notes where the user's code in this thread reads the real clock or randomness, and keeps it from the network. */
export class RealWorld {
  /** While files load, libraries may do as they like: only the user's own lines count. */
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

  /** Runs `work`, and also notes all else that it leaves to the event loop. That slows it down. */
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

  /** All that was noted so far, each place and kind once. */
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
    const frames = getCallSites(FRAMES).filter(({ scriptName }) => scriptName !== import.meta.url);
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

/** Libraries such as Express only yield by `setImmediate`. A tick does that too, and comes during a run. */
function replaceImmediates(): void {
  const setImmediate = (task: (...args: unknown[]) => void, ...args: unknown[]) => {
    const immediate = { isCleared: false, ref: () => immediate, unref: () => immediate };
    process.nextTick(() => immediate.isCleared || task(...args));
    return immediate;
  };
  const clearImmediate = (immediate: unknown) => void Object.assign(Object(immediate), { isCleared: true });
  Object.assign(globalThis, { setImmediate, clearImmediate });
}

function toUrl(script: string): string {
  return path.isAbsolute(script) ? pathToFileURL(script).href : script;
}
