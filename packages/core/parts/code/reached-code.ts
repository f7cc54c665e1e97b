import { types } from 'node:util';
import { canonical } from './canonical/canonical.ts';
import { Closures } from './closures.ts';
import { digestOfData, Normaliser } from './normaliser.ts';
import { isPlain, OuterNames, read, type Helper } from './outer-names.ts';
import { analyseFunction, type Code } from './syntax.ts';

/** A bundle has no border between a project and its libraries, so the walk must end somewhere. */
const MAX_PIECES = 500;
const LIBRARY = 'library:';

/**
 * The function itself, under the empty path, and each helper that it reaches. The path `0.2` is the third helper of its first helper.
 * `print` is a digest, or the path under which the helper was met first, or the name that it has in a library.
 */
export type Pieces = Record<string, { name: string; print: string }>;

/** Follows a function into the helpers and the constants that it takes from outside. */
export function piecesOf(code: Code): Pieces {
  using closures = new Closures();
  const state = new Set<unknown>();
  const pieces = new Walk(closures, state, code).pieces;
  // The walk may have met a cache before the code that changes it.
  return state.size === 0 ? pieces : new Walk(closures, state, code).pieces;
}

/** Returns the name of the first piece that differs. Where a bundle has taken a library in, its code is not compared. */
export function findChangedPiece(before: Pieces, now: Pieces): string | undefined {
  return Object.entries(now).find(([path, { name, print }]) => {
    const earlier = before[path];
    if (!earlier || earlier.print === print) return false;
    const libraries = [earlier.print, print].filter((each) => each.startsWith(LIBRARY)).length;
    return libraries === 0 || (libraries === 2 && earlier.name !== name);
  })?.[1].name;
}

class Walk {
  readonly pieces: Pieces = {};
  readonly #closures: Closures;
  readonly #state: Set<unknown>;
  readonly #script: string | undefined;
  readonly #paths = new Map<object, string>();

  constructor(closures: Closures, state: Set<unknown>, code: Code) {
    this.#closures = closures;
    this.#state = state;
    this.#script = closures.of(code).script;
    const queue = [{ path: '', name: '', value: code as object }];
    for (const { path, name, value } of queue) {
      const helpers: Helper[] = [];
      this.pieces[path] = { name, print: this.#print(path, value, helpers) };
      const room = Math.max(0, MAX_PIECES - queue.length);
      queue.push(...helpers.slice(0, room).map((each, at) => ({ ...each, path: path ? `${path}.${at}` : String(at) })));
    }
  }

  #print(path: string, value: object, helpers: Helper[]): string {
    const maker: unknown = typeof value === 'function' ? value : Reflect.getPrototypeOf(value)?.constructor;
    if (path !== '' && !isData(value) && !this.#isOwn(maker))
      return LIBRARY + (typeof maker === 'function' ? maker.name : '');
    const first = this.#paths.getOrInsert(value, path);
    if (first !== path) return `=${first}`;
    if (typeof value === 'function') return digestOfData(this.#ofFunction(value, helpers));
    if (!isData(value)) helpers.push({ name: (maker as Code).name, value: maker as Code });
    return digestOfData(this.#ofObject(value, helpers, new Set()));
  }

  #isOwn(code: unknown): boolean {
    if (typeof code !== 'function' || types.isProxy(code)) return false;
    const { script } = this.#closures.of(code);
    return script !== undefined && (script === this.#script || !this.#closures.isLibrary(script));
  }

  #ofFunction(code: object, helpers: Helper[]): unknown {
    const analysed = analyseFunction(Function.prototype.toString.call(code));
    if (!analysed) return 'no source';
    const { node, variables, isUnused } = analysed;
    const outer = new OuterNames((name) => variables.get(name) === null, this.#closures.of(code).scopes, this.#state);
    // The values of constants allow further rewrites, such as of `2 * RATE`.
    const tree = canonical(outer.replace(canonical(node, isUnused)), isUnused);
    const normaliser = new Normaliser(variables);
    const normalised = normaliser.normalise(tree);
    helpers.push(...normaliser.helpers);
    return normalised;
  }

  #ofObject(object: object, helpers: Helper[], seen: Set<object>): unknown {
    if (this.#state.has(object) || seen.has(object)) return 'unknown';
    if (types.isDate(object) || types.isRegExp(object)) return types.isDate(object) ? object.getTime() : String(object);
    seen.add(object);
    const describe = (name: string, value: unknown): unknown => {
      if (Object(value) !== value) return [typeof value, String(value)];
      if (isData(value)) return this.#ofObject(value as object, helpers, seen);
      helpers.push({ name, value: value as object });
      return 'helper';
    };
    if (types.isMap(object) || types.isSet(object)) return [...object].map((each) => describe('an entry', each));
    return Object.keys(object).map((key) => [key, describe(key, read(object, key)?.value)]);
  }
}

function isData(value: unknown): boolean {
  const kinds = [isPlain, Array.isArray, types.isMap, types.isSet, types.isDate, types.isRegExp];
  return kinds.some((isKind) => isKind(value));
}
