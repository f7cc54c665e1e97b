import { checkName, findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { personalFieldsOf } from '@tradewind/messages/personal.ts';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import { z } from 'zod';
import type { AnyDefinition, Replaced } from './definition.ts';
import { findFaultOfIndexes, findFaultOfTimes } from './indexes/check-indexes.ts';
import { columnsOf, unwrapped } from './indexes/kinds.ts';
import { RESERVED_FIELDS } from './reading/paging.ts';

const MAX_VERSION = 1_000_000;

/**
 * Validates a view's definition at run time, including what types cover, since Node.js does not check them.
 * @throws CodedError `declaration-invalid`
 */
export function checkDefinition(name: string, definition: AnyDefinition): void {
  checkName('a view', name);
  const refuse = (fault: string) => refuseDeclaration(`the view ${name} ${fault}`);
  const fault =
    findFaultOfFold(definition ?? {}) ??
    findFaultOfKey(definition) ??
    findFaultOfRow(definition) ??
    findFaultOfFilters(definition) ??
    findFaultOfIndexes(definition, RESERVED_FIELDS) ??
    findFaultOfDurations(definition) ??
    findFaultOfReplaces(definition);
  if (fault) refuse(fault);
  const misordered = findFaultOfTimes(definition);
  if (misordered) refuseAndGoOn(`the view ${name} ${misordered}`);
}

/** @throws CodedError `declaration-invalid` if a view replaces the read model of another service */
export function checkReplacedGroup(name: string, service: string, replaces: Replaced | undefined): void {
  if (replaces && !`${replaces.group}.`.startsWith(`${service}.`))
    refuseDeclaration(`the view ${name} replaces the group ${replaces.group}, which is no group of ${service}`);
}

/** Finds a fault in the options that views and projections have in common. */
export function findFaultOfFold({
  from,
  on = {},
  version,
  revision,
}: Partial<Pick<AnyDefinition, 'from' | 'version' | 'revision'> & { on: object }>): string | undefined {
  const fault = findFaultOfVersion(version, revision);
  if (fault) return fault;
  if (!Array.isArray(from) || !from.every((each: { events?: unknown } | undefined) => each?.events))
    return 'needs a list of contracts in "from"';
  return Object.keys(on).length === 0 ? 'needs a handler for at least one event in "on"' : undefined;
}

function findFaultOfVersion(version = 1, revision = 0): string | undefined {
  if (!Number.isInteger(version) || version < 1 || version > MAX_VERSION)
    return `needs a whole number from 1 to ${MAX_VERSION} as its version`;
  return Number.isSafeInteger(revision) && revision >= 0 ? undefined : 'needs a whole number from 0 on as its revision';
}

function findFaultOfKey({ key }: AnyDefinition): string | undefined {
  return ['string', 'function'].includes(typeof key) ? undefined : 'needs a key: the name of a field, or a function';
}

function findFaultOfRow({ row, sql }: AnyDefinition): string | undefined {
  if (typeof row?.shape !== 'object') return 'needs the schema of a row, such as z.object({ … })';
  const odd = Object.keys(row.shape).find((field) => !/^(?!_key$)\w{1,63}$/.test(field));
  if (sql && odd !== undefined) return `has "sql", so no field of its row can be named ${JSON.stringify(odd)}`;
  try {
    z.toJSONSchema(row);
    return undefined;
  } catch (error) {
    return `stores its rows as JSON, so its schema may describe JSON only: ${(error as Error).message}`;
  }
}

/** The filters of a view are its `by`, or its key if it appends. */
function findFaultOfFilters(definition: AnyDefinition): string | undefined {
  const { appends = false, key, row } = definition;
  if (typeof appends !== 'boolean') return 'needs true or false as "appends"';
  if (!appends) return findFaultOfBy(definition);
  if (typeof key !== 'string' || !Object.hasOwn(row.shape, key))
    return 'appends, so its key must be the name of a field that its events and its row have';
  const unusable = (['by', 'sort', 'search', 'totals', 'durations', 'sql'] as const).find((each) => definition[each]);
  if (unusable) return `appends, so it is read by its key alone, and can have no "${unusable}"`;
  return findFaultOfBy({ ...definition, by: [key] });
}

function findFaultOfBy({ row, by = [] }: AnyDefinition): string | undefined {
  const stray = by.find((field) => !Object.hasOwn(row.shape, field));
  if (stray !== undefined) return `has ${stray} in "by", which is not a field of its row`;
  const sealed = personalFieldsOf('a view', row).find(({ name }) => by.includes(name));
  if (sealed) return `cannot have ${sealed.name} in "by": a personal field is sealed, and has no index`;
  const reserved = by.find((field) => RESERVED_FIELDS.includes(field));
  if (reserved) return `cannot have ${reserved} in "by", which is a parameter of every list: rename the field`;
  const repeated = findRepeated(by);
  return repeated === undefined ? undefined : `has ${repeated} twice in "by"`;
}

function findFaultOfDurations({ row, durations = {} }: AnyDefinition): string | undefined {
  const isTime = (field: string) => Object.hasOwn(row.shape, field) && columnsOf(row, [field])[0]?.kind === 'instant';
  for (const [name, { from, to, by }] of Object.entries(durations)) {
    if (!/^[a-z]\w*$/i.test(name)) return `needs letters, digits and underscores as the name of the duration ${name}`;
    if (!isTime(from) || !isTime(to)) return `needs fields of z.iso.datetime() as "from" and "to" of ${name}`;
    if (by !== undefined && !(unwrapped(row.shape[by]) instanceof z.ZodEnum))
      return `has ${name} by ${by}, which must be a z.enum of its row`;
  }
  return undefined;
}

function findFaultOfReplaces({ row, replaces }: AnyDefinition): string | undefined {
  if (replaces === undefined) return undefined;
  const fields = ['table', 'group', 'rows', 'streams', 'positions'] as const;
  const missing = fields.find((field) => typeof replaces?.[field] !== 'string');
  if (missing) return `needs a text as "${missing}" of its "replaces"`;
  const isPersonal = personalFieldsOf('a view', row).length > 0;
  return isPersonal ? 'has personal fields, which "replaces" would store in clear' : undefined;
}
