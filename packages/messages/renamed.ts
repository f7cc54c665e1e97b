import { z } from 'zod';
import { asRecord } from './as-record.ts';
import { refuseDeclaration } from './declaration-error.ts';
import { versions, type Versioned } from './versions.ts';

const renamings = new WeakMap<object, string[]>();

/**
 * Gives fields of a message new names in the code, while the stored and the sent messages keep the former ones.
 * @param formerly has the former name under the new one, as in `{ discountCents: 'discount' }`.
 */
export function renamed<Schema extends z.ZodObject>(
  schema: Schema,
  formerly: { [Field in keyof Schema['shape']]?: string },
): Versioned<Schema> {
  const toFormer = new Map(Object.entries(formerly).map(([field, former]) => [field, String(former)]));
  const toCurrent = new Map([...toFormer].map(([field, former]) => [former, field]));
  const unknown = [...toFormer.keys()].find((field) => !Object.hasOwn(schema.shape, field));
  if (unknown) refuseDeclaration(`renamed(…) gives a former name to ${unknown}, which is not a field of its schema`);
  const shape = withNames(schema.shape, toFormer) as z.ZodRawShape;
  if (Object.keys(shape).length < Object.keys(schema.shape).length)
    refuseDeclaration('renamed(…) gives two fields one former name, or one that another field still has');
  // The checks of the whole object know only the new names.
  const former = z.clone(schema as z.ZodObject, { ...schema.def, shape, checks: [] });
  const upcast = (old: unknown) => withNames(old, toCurrent) as z.output<Schema>;
  renamings.set(upcast, [...toFormer].flat());
  return versions(former).next(schema, upcast, { writeOld: (data) => withNames(data, toFormer) });
}

/** Lists the new and the former names that an upcaster of `renamed` changes; undefined for any other function. */
export function fieldsRenamedBy(upcast: object): string[] | undefined {
  return renamings.get(upcast);
}

function withNames(fields: unknown, names: Map<string, string>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(asRecord(fields)).map(([name, value]) => [names.get(name) ?? name, value]));
}
