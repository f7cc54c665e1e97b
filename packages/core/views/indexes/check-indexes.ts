import { findRepeated } from '@tradewind/messages/declaration-error.ts';
import { personalFieldsOf } from '@tradewind/messages/personal.ts';
import { z } from 'zod';
import type { AnyDefinition, TotalsDefinition } from '../definition.ts';
import { columnsOf, unwrapped, type Kind } from './kinds.ts';

/** The most fields that form a group. Their values must fit into an entry of a PostgreSQL index. */
const MAX_GROUP_FIELDS = 4;
const NAME = /^[A-Za-z]\w{0,39}$/;

interface Use {
  kinds: Kind[];
  takes: string;
}

const SORTED: Use = { kinds: ['integer', 'number', 'text', 'instant', 'date'], takes: 'numbers, texts and times' };
const SEARCHED: Use = { kinds: ['text', 'texts'], takes: 'texts and lists of texts' };
const GROUPED: Use = { kinds: [...SORTED.kinds, 'boolean'], takes: 'numbers, texts and booleans' };
const SUMMED: Use = { kinds: ['integer'], takes: 'whole numbers, z.int(), whose sum is the same in any order' };

/**
 * Finds the first mistake in `sort`, `search` and `totals`.
 * @param reserved the parameters of every list.
 */
export function findFaultOfIndexes(definition: AnyDefinition, reserved: string[]): string | undefined {
  const { row, by = [], sort = [], search = [], totals = {} } = definition;
  const clash = (['sort', 'search'] as const).find((option) => by.includes(option) && definition[option]?.length);
  return [
    findFaultOfFields(row, sort, '"sort"', SORTED),
    findFaultOfFields(row, search, '"search"', SEARCHED),
    clash && `cannot have ${clash} in "by", which is a parameter of its lists: rename the field`,
    ...Object.entries(totals).map(([name, each]) => findFaultOfTotals(row, name, each, reserved)),
  ].find(Boolean);
}

/** Finds a sorted field whose times may have any offset, but do not count as instants. */
export function findFaultOfTimes({ row, sort = [] }: AnyDefinition): string | undefined {
  const hasOffsets = (field: string) => {
    const schema = unwrapped(row.shape[field]);
    return schema instanceof z.core.$ZodISODateTime && schema._zod.def.offset;
  };
  const { field } = columnsOf(row, sort).find((each) => each.kind === 'text' && hasOffsets(each.field)) ?? {};
  return (
    field &&
    `would sort ${field} as text, so times with different offsets would be out of order: use z.iso.datetime({ offset: true }), without local or a precision of minutes`
  );
}

function findFaultOfTotals(row: z.ZodObject, name: string, totals: TotalsDefinition, reserved: string[]) {
  const { by, sum = [] } = { ...totals };
  if (!NAME.test(name))
    return `has totals named ${JSON.stringify(name)}: use up to 40 letters and digits, a letter first`;
  const fault =
    findFaultOfFields(row, by, `"by" of its totals ${name}`, GROUPED) ??
    findFaultOfFields(row, sum, `"sum" of its totals ${name}`, SUMMED);
  if (fault) return fault;
  if (by.length > MAX_GROUP_FIELDS) return `can group its totals ${name} by ${MAX_GROUP_FIELDS} fields at most`;
  const taken = by.find((field) => [...reserved, 'count', 'sum'].includes(field));
  return taken && `cannot group by ${taken}, which is a parameter or a field of all totals: rename the field`;
}

function findFaultOfFields(row: z.ZodObject, fields: readonly string[], place: string, { kinds, takes }: Use) {
  if (!Array.isArray(fields as unknown)) return `needs a list of fields in ${place}`;
  const stray = fields.find((field) => !Object.hasOwn(row.shape, field));
  if (stray !== undefined) return `has ${stray} in ${place}, which is not a field of its row`;
  const sealed = personalFieldsOf('a view', row).find(({ path }) => fields.includes(String(path[0])));
  if (sealed) return `cannot have ${sealed.path[0]} in ${place}: a personal field is sealed, and has no index`;
  const misfit = columnsOf(row, fields).find(({ kind }) => !kinds.includes(kind));
  if (misfit) return `cannot have ${misfit.field} in ${place}, which takes ${takes}`;
  const repeated = findRepeated(fields);
  return repeated && `has ${repeated} twice in ${place}`;
}
