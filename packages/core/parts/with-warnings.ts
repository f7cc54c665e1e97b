import type { Part } from './part.ts';

/** Adds warnings to those of a part that has just been made. */
export function withWarnings<Made extends Part>(part: Made, more: readonly string[]): Made {
  const own = part.warnings?.bind(part);
  return Object.assign(part, { warnings: () => [...more, ...(own?.() ?? [])] });
}
