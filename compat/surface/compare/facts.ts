import { sortKeys, type Json } from '@tradewind/evolution/json.ts';
import type { Difference, Fact, Facts } from '../surface.ts';

/** The attributes of a fact that are lists which may grow, each with its singular for messages. */
const GROWING: Record<string, string> = {
  labels: 'label',
  buckets: 'bucket',
  exits: 'exit code',
  statuses: 'status',
  problems: 'problem',
  aliases: 'alias',
  meanings: 'use as a',
};
const OF_THEIR_OWN = new Set(['requiredBy', 'overrides', 'choices', 'defaults', 'types']);

/** Lists the recorded facts that today's facts do not contain. */
export function compareFacts(recorded: Facts, today: Facts): Difference[] {
  const gone = Object.keys(recorded).filter((what) => !Object.hasOwn(today, what));
  return [
    ...gone.filter((what) => !gone.some((whole) => isPartOf(what, whole))).map((what) => ({ what, how: 'is gone' })),
    ...Object.entries(today).flatMap(([what, fact]) => {
      const before = Object.hasOwn(recorded, what) ? recorded[what] : undefined;
      const faults = before ? compareFact(before, fact) : judgeNewcomer(fact, recorded);
      return faults.map((how) => ({ what, how }));
    }),
  ];
}

/**
 * Whether a subject belongs to another, such as a flag to its command. Parts of something that is gone need no lines of
 * their own.
 */
function isPartOf(subject: string, whole: string): boolean {
  return subject.startsWith(whole) && /^[ .[]/.test(subject.slice(whole.length));
}

function judgeNewcomer({ requiredBy, overrides, default: now }: Fact, recorded: Facts): string[] {
  if (overrides && Object.hasOwn(recorded, overrides.within))
    return compareAttribute('default', recorded[overrides.value]?.['default'], now);
  return requiredBy !== undefined && Object.hasOwn(recorded, requiredBy) ? ['is new and required'] : [];
}

function compareFact(before: Fact, now: Fact): string[] {
  return [
    ...(now.requiredBy !== undefined && before.requiredBy === undefined ? ['is required now'] : []),
    ...compareChoices(before.choices, now.choices),
    ...compareTypes(before.types, now.types),
    ...(now.defaults ? missing(before.defaults, now.defaults).map((value) => `lost the default ${value}`) : []),
    ...Object.keys(before)
      .filter((name) => !OF_THEIR_OWN.has(name))
      .flatMap((name) => compareAttribute(name, before[name], now[name])),
  ];
}

function compareChoices(before?: string[], now?: string[]): string[] {
  if (!now) return [];
  if (!before) return [`accepts only ${now.join(', ')} now`];
  return missing(before, now).map((choice) => `no longer accepts ${choice}`);
}

/** Compares an output's types. One that was only ever seen as null may be of any type. */
function compareTypes(before: string[] = [], now: string[] = []): string[] {
  if (before.every((type) => type === 'null')) return [];
  return missing(now, before).map((type) => `can be ${type} now, was ${before.join(' or ')}`);
}

function compareAttribute(name: string, before: Json | undefined, now: Json | undefined): string[] {
  const member = GROWING[name];
  if (member !== undefined && Array.isArray(before))
    return missing(before, Array.isArray(now) ? now : []).map((each) => `lost the ${member} ${String(each)}`);
  if (before === undefined || show(before) === show(now) || (name === 'rules' && isLooser(before, now))) return [];
  return [`${name} was ${show(before)}, is ${show(now)}`];
}

/** Whether each CEL rule is one that the release had, perhaps with further alternatives. */
function isLooser(before: Json, now: Json | undefined): boolean {
  if (!Array.isArray(before) || !Array.isArray(now)) return false;
  return now.every((rule) => before.some((old) => rule === old || String(rule).startsWith(`${String(old)} || `)));
}

function missing<Value>(wanted: Value[] | undefined, present: Value[]): Value[] {
  return (wanted ?? []).filter((each) => !present.includes(each));
}

function show(value: Json | undefined): string {
  return value === undefined ? 'none' : JSON.stringify(sortKeys(value));
}
