export interface MethodCall {
  /** With the names of the objects that lead to it, as `payments.create`. An adapter that is a function has the method `call`. */
  method: string;
  args: unknown[];
  /** The method was declared `async`. */
  isAsync: boolean;
  invoke(): unknown;
}

type Method = (...args: unknown[]) => unknown;

/**
 * Stands before an adapter, and hands each call of its methods to `handle`, those of the objects within it too. Collections,
 * dates and other built-in objects are passed as they are.
 */
export function intercept(adapter: unknown, handle: (call: MethodCall) => unknown): unknown {
  const wrap = (value: unknown, owner: unknown, path: string[]): unknown => {
    if (typeof value === 'function') return wrapMethod(value as Method, owner, path);
    return Object.prototype.toString.call(value) === '[object Object]' ? wrapObject(value as object, path) : value;
  };
  const wrapMethod = (method: Method, owner: unknown, path: string[]): Method => {
    const facts = { method: path.join('.') || 'call', isAsync: method.constructor.name === 'AsyncFunction' };
    return Object.assign(
      (...args: unknown[]) => handle({ ...facts, args, invoke: () => method.apply(owner, args) }),
      Object.fromEntries(Object.entries(method).map(([name, value]) => [name, wrap(value, method, [...path, name])])),
    );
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
