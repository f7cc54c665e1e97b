/**
 * An instance is one run of a step, and its name is the step's name with a suffix: `charge~2` is the second round of a
 * `repeat`, `hold.0` is the first item of a list, and `hold~2.0` is both. Any other step has one instance, which has
 * the step's own name.
 */

/** Returns the name of an instance's step. */
export function baseOf(instance: string): string {
  const at = instance.search(/[~.]/);
  return at < 0 ? instance : instance.slice(0, at);
}

export function suffixOf(instance: string): string {
  return instance.slice(baseOf(instance).length);
}

/** Returns an instance's round, counted from 1. */
export function roundOf(instance: string): number {
  const at = instance.indexOf('~');
  return at < 0 ? 1 : Number.parseInt(instance.slice(at + 1));
}

/** Returns the position of an instance's item in its list, counted from 0; undefined if it has no item. */
export function positionOf(instance: string): number | undefined {
  const at = instance.indexOf('.');
  return at < 0 ? undefined : Number(instance.slice(at + 1));
}

export function withoutItem(instance: string): string {
  const at = instance.indexOf('.');
  return at < 0 ? instance : instance.slice(0, at);
}

/** Whether a name means this instance. An event that finds its saga by a key names only the step. */
export function names(name: string, instance: string): boolean {
  return name === instance || name === baseOf(instance);
}
