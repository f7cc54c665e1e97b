import type { Logger } from '@tradewind/chassis/logger.ts';
import type { Policy } from '../../commands/runtime/backlog/backlog.ts';
import type { Limits } from '../limits.ts';

/** The texts that a value becomes if it is absent, or is no text or number. */
const NO_KEYS = new Set(['undefined', 'null', 'NaN', '[object Object]']);

interface Keyed<Data> {
  name: string;
  definition: { limits?: Limits<Data> | undefined };
  keyIn: ((data: Data) => string) | undefined;
}

/**
 * Wraps the function that places a worker's commands. Those in which `limits.each.by` finds no key share one, although they may be
 * about different things. So none of them may replace another, and the first is reported.
 */
export function guardMissingKeys<Data>(
  place: Policy['place'],
  { name, definition, keyIn }: Keyed<Data>,
  logger: Logger,
): Policy['place'] {
  const by = definition.limits?.each?.by;
  if (!place || !keyIn || by === 'tenant') return place;
  let hasWarned = false;
  return (data, envelope) => {
    const found = place(data, envelope);
    const key = keyIn(data as Data);
    if (!NO_KEYS.has(key)) return found;
    const text = `limits.each.by of the worker ${name} gives ${key} for a command: all such commands share one key, and none replaces another`;
    if (!hasWarned) logger.warn({ code: 'worker-key-missing', worker: name }, text);
    hasWarned = true;
    return { ...found, yields: false };
  };
}
