import { refuseDeclaration } from './declaration-error.ts';

const UNIT_MS = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** A length of time, such as `500ms`, `10s`, `15m`, `2h` or `30d`. */
export type Duration = `${number}${keyof typeof UNIT_MS}`;

/** Parses a duration into milliseconds; undefined if the text is not a duration. */
export function readDuration(text: string): number | undefined {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)$/.exec(text) ?? [];
  return amount === undefined ? undefined : Math.round(Number(amount) * UNIT_MS[unit as keyof typeof UNIT_MS]);
}

/**
 * Converts a declared duration to milliseconds.
 * @param what has this duration, for the error message.
 * @throws CodedError `declaration-invalid`
 */
export function toMilliseconds(duration: Duration, what: string): number {
  const ms = readDuration(duration) ?? 0;
  if (ms < 1 || ms > 3_650 * UNIT_MS.d)
    refuseDeclaration(`${what} is ${JSON.stringify(duration)}: write 1ms to 3650d, such as 10s, 15m or 2h`);
  return ms;
}
