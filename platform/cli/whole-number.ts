import { InvalidArgumentError } from 'commander';

/** Creates an option parser for a whole number from `low` to `high`. */
export function wholeNumberParser(low: number, high: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^\d{1,15}$/.test(text) || value < low || value > high)
      throw new InvalidArgumentError(`Write a whole number from ${low} to ${high}.`);
    return value;
  };
}
