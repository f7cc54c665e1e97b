// An experiment reads its settings before it starts anything, since a wrong one ends the process.

export function refuse(line: string): never {
  console.error(line);
  process.exit(2);
}

export function readNumber(name: string, fallback: number): number {
  const value = Number(process.env[name] || fallback);
  return value > 0 ? value : refuse(`${name} must be a number above 0, not ${JSON.stringify(process.env[name])}.`);
}

/** Reads a variable that has one of these values. The first is its default. */
export function readChoice<Value extends string>(name: string, ...known: Value[]): Value {
  const wanted = process.env[name] || known[0];
  return known.find((each) => each === wanted) ?? refuse(`${name} must be ${known.join(' or ')}, not "${wanted}".`);
}

/** Returns the parts of an experiment that ONLY names or begins, in that order, or else all. */
export function readParts<Name extends string>(known: Name[]): Name[] {
  const find = (name: string) =>
    known.find((each) => each === name) ??
    known.find((each) => each.startsWith(name)) ??
    refuse(`The parts for ONLY are ${known.join(', ')}; not "${name}".`);
  return process.env.ONLY ? process.env.ONLY.split(',').map(find) : known;
}
