import { Session, type Runtime } from 'node:inspector';
import { runInThisContext } from 'node:vm';

/** The global under which a value passes to the inspector and back. */
const SLOT = Symbol.for('tradewind.inspected');
const SLOT_SOURCE = `globalThis[Symbol.for('${SLOT.description}')]`;

/** The variables that a function can see, and the script that has it. A native or a bound function has no script. */
export interface Closure {
  script: string | undefined;
  /** The innermost scope comes first, and the global one is left out. */
  scopes: object[];
}

/** The URLs of the scripts, by their ids. Listing them takes a few hundred milliseconds. */
const urls = new Map<string, string>();

/** Looks into functions through V8's inspector. Its session stays within the thread, and opens no port. */
export class Closures implements Disposable {
  readonly #session = new Session();
  // A test may run this module in a context of its own, while the inspector evaluates in the main one.
  readonly #global = runInThisContext('globalThis') as Record<symbol, unknown>;

  constructor() {
    this.#session.connect();
  }

  of(code: object): Closure {
    this.#global[SLOT] = code;
    const { result } = this.#ask<Runtime.EvaluateReturnType>('Runtime.evaluate', { expression: SLOT_SOURCE });
    const { internalProperties = [] } = this.#ask<Runtime.GetPropertiesReturnType>('Runtime.getProperties', {
      objectId: result.objectId,
      ownProperties: true,
    });
    const internal = (name: string) => internalProperties.find((each) => each.name === name)?.value;
    const location = internal('[[FunctionLocation]]')?.value as { scriptId: string } | undefined;
    return { script: location?.scriptId, scopes: this.#scopesIn(internal('[[Scopes]]')) };
  }

  /** Whether a script belongs to Node.js or to an installed package. */
  isLibrary(script: string): boolean {
    if (!urls.has(script)) {
      this.#session.on('Debugger.scriptParsed', ({ params }) => void urls.set(params.scriptId, params.url));
      this.#ask('Debugger.enable');
      this.#ask('Debugger.disable');
    }
    return /^node:|[\\/]node_modules[\\/]/.test(urls.getOrInsert(script, ''));
  }

  [Symbol.dispose](): void {
    Reflect.deleteProperty(this.#global, SLOT);
    this.#session.disconnect();
  }

  #scopesIn(list: Runtime.RemoteObject | undefined): object[] {
    if (!list) return [];
    const functionDeclaration = `function () { ${SLOT_SOURCE} = this; }`;
    this.#ask('Runtime.callFunctionOn', { objectId: list.objectId, functionDeclaration });
    const scopes = Array.from(this.#global[SLOT] as ArrayLike<{ description: string; object: object }>);
    return scopes.filter(({ description }) => description !== 'Global').map(({ object }) => object);
  }

  /** A session of the same thread answers before `post` returns. */
  #ask<Answer>(method: string, params: object = {}): Answer {
    let outcome: { error: Error | null; answer?: object | undefined } = { error: null };
    this.#session.post(method, params, (error, answer) => (outcome = { error, answer }));
    if (outcome.error) throw outcome.error;
    return outcome.answer as Answer;
  }
}
