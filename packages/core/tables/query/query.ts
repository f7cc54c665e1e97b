import { checkName, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { z } from 'zod';
import { isTables } from '../definition.ts';
import { isProjection } from '../projection/definition.ts';
import { queryRoute } from './declared-route.ts';
import type { Query, QueryDefinition } from './definition.ts';
import { reservedParameters } from './input.ts';

type AnyDefinition = QueryDefinition<unknown, z.ZodObject, z.ZodObject, boolean>;
type InputOf<Input extends z.ZodObject> = keyof Input['shape'] extends never ? unknown : z.input<Input>;

const OPTIONS: KnownOptions<AnyDefinition> = {
  from: 'plain',
  input: 'guard',
  row: 'plain',
  single: 'plain',
  about: 'plain',
  run: 'plain',
};

/**
 * Declares a query over a service's own tables, which `get` serves as JSON or CSV.
 * @throws CodedError `declaration-invalid`
 */
export function query<
  Db,
  Row extends z.ZodObject,
  Input extends z.ZodObject = z.ZodObject<Record<never, never>>,
  Single extends boolean = false,
>(
  name: string,
  definition: QueryDefinition<Db, Input, Row, Single>,
): Query<InputOf<Input>, z.output<Row>, NoInfer<Single>>;
export function query(name: string, definition: AnyDefinition): Query {
  checkName('a query', name);
  const subject = `the query ${name}`;
  const doubts = reviewOptions(subject, definition, OPTIONS);
  const { from, input = z.object({}), row, single = false, about, run } = { ...definition };
  const fault = findMisplaced(definition) ?? findFault({ input, row, run, single });
  if (fault) refuseDeclaration(`${subject} ${fault}`);
  if (about !== undefined && !(about in input.shape))
    refuseDeclaration(`${subject} is about ${about}, which is not a field of its "input"`);
  const declared: Query = {
    kind: 'query',
    name,
    ...toSources(subject, from),
    input,
    row,
    single,
    about,
    run,
    get: (spec) => queryRoute(declared, spec, doubts),
  };
  return declared;
}

function toSources(subject: string, from: AnyDefinition['from']): Pick<Query, 'tables' | 'projections'> {
  if (isTables(from)) return { tables: from, projections: [] };
  const projections = [from].flat();
  if (!projections[0] || !projections.every(isProjection))
    refuseDeclaration(`${subject} needs "from": a projection, a list of them, or what tables(…) has returned`);
  return { tables: projections[0].definition.into, projections };
}

/** A guard that is written on the query would be ignored, and leave its route open. */
function findMisplaced(definition: object = {}): string | undefined {
  const guard = ['roles', 'owner', 'allow'].find((option) => option in definition);
  return guard && `has the option ${guard}, which belongs to its route: get(path, query, { ${guard} })`;
}

function findFault({ input, row, run, single }: Pick<Query, 'input' | 'row' | 'run' | 'single'>): string | undefined {
  if (typeof row?.shape !== 'object') return 'needs "row": the schema of a row, such as z.object({ … })';
  if (typeof input.shape !== 'object') return 'needs a z.object({ … }) as its "input"';
  if (typeof run !== 'function') return 'needs the function "run"';
  const reserved = reservedParameters(single).find((field) => field in input.shape);
  if (reserved) return `cannot have ${reserved} in its "input", since its route has that parameter already`;
  try {
    return void z.toJSONSchema(row);
  } catch (error) {
    return `answers in JSON, so write a time in its "row" as z.iso.datetime(): ${(error as Error).message}`;
  }
}
