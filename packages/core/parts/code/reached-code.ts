import { types } from 'node:util';
import { canonical } from './canonical/canonical.ts';
import { Closures } from './closures.ts';
import { digestOfData, Normaliser } from './normaliser.ts';
import { isObject, isPlain, OuterNames, read, type Helper } from './outer-names.ts';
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
  return Object.entries(now).find(([path, { print }]) => {
    const earlier = before[path];
    if (!earlier || earlier.print === print) return false;
    return earlier.print.startsWith(LIBRARY) === print.startsWith(LIBRARY);
  })?.[1].name;
}

class Walk {
  readonly pieces: Pieces = {};
  readonly #closures: Closures;
  readonly #state: Set<unknown>;
  readonly #script: string | undefined;
  readonly #paths = new Map<object, string>();
  readonly #tables = new Map<object, object>();

  constructor(closures: Closures, state: Set<unknown>, code: Code) {
    this.#closures = closures;
    this.#state = state;
    this.#script = closures.of(code).script;
    const queue: (Helper & { path: string })[] = [{ path: '', name: '', value: code }];
    for (const { path, name, value, isLookedUp } of queue) {
      const helpers: Helper[] = [];
      this.pieces[path] = { name, print: this.#print(path, isLookedUp ? this.#sorted(value) : value, helpers) };
      const room = Math.max(0, MAX_PIECES - queue.length);
      queue.push(...helpers.slice(0, room).map((each, at) => ({ ...each, path: path ? `${path}.${at}` : String(at) })));
    }
  }

  #print(path: string, value: object, helpers: Helper[]): string {
    if (path !== '' && !isData(value) && !this.#isOwn(makerOf(value))) return describeForeign(value);
    const first = this.#paths.getOrInsert(value, path);
    return first === path ? this.#digest(value, helpers) : `=${first}`;
  }

  #digest(value: object, helpers: Helper[]): string {
    const parent: unknown = typeof value === 'function' ? Reflect.getPrototypeOf(value) : makerOf(value);
    const code = typeof value === 'function' ? this.#ofFunction(value, helpers) : undefined;
    if (!isData(value) && typeof parent === 'function' && parent.name !== '')
      helpers.push({ name: parent.name, value: parent });
    if (code !== undefined && Object.keys(value).length === 0) return digestOfData(code);
    return digestOfData([code, this.#ofObject(value, helpers, new Set())]);
  }

  #sorted(table: object): object {
    if (!isPlain(table) || this.#state.has(table)) return table;
    return this.#tables.getOrInsertComputed(table, () =>
      Object.fromEntries(
        Object.keys(table)
          .sort()
          .map((key) => [key, read(table, key)?.value]),
      ),
    );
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
      if (!isObject(value)) return [typeof value, String(value)];
      if (isData(value)) return this.#ofObject(value, helpers, seen);
      helpers.push({ name, value });
      return 'helper';
    };
    if (types.isMap(object) || types.isSet(object)) return [...object].map((each) => describe('an entry', each));
    return Object.keys(object).map((key) => [key, describe(key, read(object, key)?.value)]);
  }
}

function makerOf(value: object): unknown {
  return typeof value === 'function' ? value : Reflect.getPrototypeOf(value)?.constructor;
}

/** Names a function or a class of a library. An object also has its value, if it can tell that, as a URL or a decimal number can. */
function describeForeign(value: object): string {
  const maker = makerOf(value);
  const name = typeof maker === 'function' ? maker.name : '';
  const tell = ['toJSON', 'resolvedOptions']
    .map((each) => read(value, each)?.value)
    .find((each) => typeof each === 'function');
  const told: unknown = typeof value === 'object' && !types.isProxy(value) && tell?.call(value);
  const own = types.isTypedArray(value) ? String(value) : told;
  return `${LIBRARY}${name.replace(/^bound .*/, 'bound')}${own ? ` ${digestOfData(own)}` : ''}`;
}

function isData(value: unknown): boolean {
  const kinds = [isPlain, Array.isArray, types.isMap, types.isSet, types.isDate, types.isRegExp];
  return kinds.some((isKind) => isKind(value));
}
