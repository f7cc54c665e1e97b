import type { z } from 'zod';
import type { Settings } from './part.ts';

/** Declares environment variables of a service. `context.use(it)` gives their values. */
export function settings<Shape extends z.ZodRawShape>(shape: Shape): Settings<Shape> {
  return { kind: 'settings', shape };
}

export function isSettings(part: { kind: string }): part is Settings {
  return part.kind === 'settings';
}
