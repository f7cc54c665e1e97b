export interface MethodCall {
  /**
   * The method's path within the adapter, such as `payments.create`. An adapter that is a function has the method
   * `call`.
   */
  method: string;
  args: unknown[];
  /** Whether the method was declared `async`. */
  isAsync: boolean;
  /** Calls the method, by default with `args`. */
  invoke(args?: unknown[]): unknown;
}

type Method = (...args: unknown[]) => unknown;

/** The maximum nesting depth at which an adapter's methods are intercepted. */
const MAX_DEPTH = 3;

/**
 * Wraps an adapter in a proxy that hands each method call to `handle`, including methods of nested objects and of
 * objects that a method returns synchronously. Plain data, collections, dates and other built-in objects are not
 * wrapped.
 */
export function intercept(adapter: unknown, handle: (call: MethodCall) => unknown): unknown {
  const wrap = (value: unknown, owner: unknown, path: string[]): unknown => {
    if (typeof value === 'function') return wrapMethod(value as Method, owner, path);
    return hasMethods(value, MAX_DEPTH) ? wrapObject(value as object, path) : value;
  };
  const wrapMethod = (method: Method, owner: unknown, path: string[]): Method => {
    const facts = { method: path.join('.') || 'call', isAsync: method.constructor.name === 'AsyncFunction' };
    return new Proxy(method, {
      apply: (_, __, args) =>
        wrap(handle({ ...facts, args, invoke: (given = args) => method.apply(owner, given) }), undefined, path),
      get(_, name) {
        const value: unknown = Reflect.get(method, name);
        const own = Reflect.getOwnPropertyDescriptor(method, name);
        return own?.enumerable && own.configurable ? wrap(value, method, [...path, String(name)]) : value;
      },
    });
  };
  // The proxy's own target is empty, since a proxy may not hide the properties of a frozen one.
  const wrapObject = (target: object, path: string[]): object =>
    new Proxy(
      {},
      {
        get(_, name) {
          const value: unknown = Reflect.get(target, name);
          if (name === 'constructor') return value;
          if (typeof name === 'string') return wrap(value, target, [...path, name]);
          return typeof value === 'function' ? value.bind(target) : value;
        },
        set: (_, name, value) => Reflect.set(target, name, value),
        has: (_, name) => name in target,
        ownKeys: () => Reflect.ownKeys(target),
        getPrototypeOf: () => Reflect.getPrototypeOf(target),
        getOwnPropertyDescriptor(_, name) {
          const found = Reflect.getOwnPropertyDescriptor(target, name);
          return found && { ...found, configurable: true };
        },
      },
    );
  return wrap(adapter, undefined, []);
}

function hasMethods(value: unknown, depth: number): boolean {
  if (typeof value === 'function') return true;
  if (depth === 0 || Object.prototype.toString.call(value) !== '[object Object]') return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  const isInstance = prototype !== null && Object.getPrototypeOf(prototype) !== null;
  return isInstance || Object.values(value as object).some((each) => hasMethods(each, depth - 1));
}
