import type { Trial } from '../play/trial.ts';

type Path = (string | number)[];

/** The fields without which a design or a visit is not well formed. */
const REQUIRED = new Set(
  `parts kind name service id who amount by steps part to on effect entries beats condition atMost amountOver answer of missed key
  sources at customer tenant thing actions number does`.split(/\s+/),
);
/** The lists that need an item. */
const NEVER_EMPTY = ['parts', 'sources', 'entries'];

/** Lists the places in a design or in visits whose value can be left out, the outer ones first. */
export function listRemovable(trial: Trial, field: 'design' | 'visits'): Path[] {
  const paths: Path[] = [];
  const queue: [unknown, Path][] = [[trial[field], [field]]];
  for (const [value, path] of queue) {
    if (typeof value !== 'object' || value === null) continue;
    // Later items go first, since they may refer to earlier ones.
    const entries = Array.isArray(value) ? [...value.entries()].reverse() : Object.entries(value);
    const isLast = entries.length === 1 && NEVER_EMPTY.includes(String(path.at(-1)));
    paths.push(...entries.filter(([key]) => !isLast && !REQUIRED.has(String(key))).map(([key]) => [...path, key]));
    queue.push(...entries.map(([key, each]): [unknown, Path] => [each, [...path, key]]));
  }
  return paths;
}

/** Returns a trial without the value at a place, and without the actions on a part that it no longer has. */
export function without(trial: Trial, path: Path): Trial {
  const copy = structuredClone(trial);
  const owner = path.slice(0, -1).reduce<object>((value, key) => Reflect.get(value, key) as object, copy);
  const key = path.at(-1)!;
  if (Array.isArray(owner)) owner.splice(Number(key), 1);
  else Reflect.deleteProperty(owner, key);
  const names = copy.design.parts.map(({ name }) => name);
  for (const visit of copy.visits) visit.actions = visit.actions.filter(({ part }) => names.includes(part));
  return { ...copy, visits: copy.visits.filter(({ actions }) => actions.length > 0) };
}

/** Lists the trials that have one service less, since its parts have moved to another. */
export function withFewerServices(trial: Trial): Trial[] {
  const [kept, ...others] = new Set(trial.design.parts.map(({ service }) => service));
  return others.map((moved) => ({
    ...trial,
    design: {
      ...trial.design,
      parts: trial.design.parts.map((part) => (part.service === moved ? { ...part, service: kept! } : part)),
    },
  }));
}
