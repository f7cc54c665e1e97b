import type { Contract } from '@tradewind/messages/contract.ts';
import { checkNoGuess, withoutConversions } from '@tradewind/messages/conversions.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import type { z } from 'zod';
import { namedSchemaOf } from '../parts/guessed-conversions.ts';
import type { EventName } from '../parts/handled-events.ts';
import { toStoredName } from '../parts/stored-names.ts';
import { checkDefinition, checkReplacedGroup } from './check-definition.ts';
import { declareTotals, readRoute } from './declared-routes.ts';
import { groupOf, type AnyRow, type View, type ViewTypes } from './declared-view.ts';
import type {
  AnyDefinition,
  DurationDefinition,
  TotalsDefinition,
  LookupField,
  SortField,
  TextField,
  TotalsOf,
  ViewDefinition,
} from './definition.ts';
import { createFold, type Fold } from './fold/fold.ts';
import { indexesOf } from './indexes/indexes.ts';
import { columnsOf } from './indexes/kinds.ts';
import { viewOutline } from './outline.ts';
import { viewMetrics, viewSettings } from './shared-parts.ts';
import { viewStore } from './store/declared-port.ts';
import { takeoverPort } from './takeover/declared-port.ts';

const OPTIONS: KnownOptions<AnyDefinition> = {
  from: 'plain',
  row: 'plain',
  key: 'plain',
  appends: 'plain',
  by: 'plain',
  sort: 'plain',
  search: 'plain',
  totals: 'plain',
  durations: 'plain',
  replaces: 'plain',
  sql: 'plain',
  version: 'plain',
  revision: 'plain',
  on: 'plain',
  expiresWith: 'guard',
  formerly: 'plain',
};

const TOTALS: KnownOptions<TotalsDefinition> = { by: 'plain', sum: 'plain' };
const DURATION: KnownOptions<DurationDefinition> = {
  from: 'plain',
  to: 'plain',
  by: 'plain',
  help: 'plain',
  buckets: 'plain',
};

/**
 * Declares a view: rows that are folded from events, and that `get` shows by key or as a list.
 * @throws CodedError `declaration-invalid`
 */
export function view<
  C extends Contract,
  Schema extends z.ZodObject,
  Name extends EventName<C>,
  By extends LookupField<z.output<Schema>> = never,
  Sort extends SortField<z.output<Schema>> = never,
  Search extends TextField<z.output<Schema>> = never,
  const Totals extends TotalsOf<z.output<Schema>> = Record<never, never>,
  Key extends string = never,
  Appends extends boolean = false,
>(
  name: string,
  definition: ViewDefinition<C, Schema, Name, By, Sort, Search, Totals, Appends> & { key: Key | object },
): View<z.output<Schema>, Appends extends true ? Key : By, { sort: Sort; search: Search; totals: Totals }> &
  ViewTypes<z.output<Schema>, Appends extends true ? Key : By, Appends extends true ? never : Key>;
export function view(name: string, definition: AnyDefinition): View {
  checkDefinition(name, definition);
  const { row, version = 1, revision = 0, durations = {}, replaces } = definition;
  const doubts = [
    ...reviewOptions(`the view ${name}`, definition, OPTIONS),
    ...Object.values(definition.totals ?? {}).flatMap((each) =>
      reviewOptions(`a total of the view ${name}`, each, TOTALS),
    ),
    ...Object.values(durations).flatMap((each) => reviewOptions(`a duration of the view ${name}`, each, DURATION)),
  ];
  const fold = createFold(name, definition);
  checkNoGuess([{ name: `the view ${name}`, schema: row }], fold.events.map(namedSchemaOf));
  const isPlain = (field: string) => !fold.personal.some(({ path }) => path[0] === field);
  const indexes = indexesOf(definition);
  const totals: Record<string, View['totals'][string]> = {};
  const takeover = replaces ? [takeoverPort(name, () => ({ view: declared, replaces }))] : [];
  const declared: View = {
    kind: 'view',
    name,
    storedAs: toStoredName('view', name, definition),
    version,
    revision,
    declaredAt: new Error(`the view ${name} is declared here`),
    row: withoutConversions(row) as z.ZodObject,
    ...lookupsOf(definition, fold),
    indexes,
    columns: definition.sql ? columnsOf(row, Object.keys(row.shape).filter(isPlain)) : undefined,
    totals,
    durations,
    replaces,
    fold,
    evolve(before, event) {
      const step = fold.stepOf(event);
      if (!step) return before;
      const after = step.apply(fold.appendsTo === undefined ? before && JSON.stringify(before) : undefined);
      return after === undefined ? undefined : (JSON.parse(after) as AnyRow);
    },
    folds: fold.folds,
    uses: [viewSettings, viewStore, viewMetrics, ...takeover],
    needs({ service }) {
      checkReplacedGroup(name, service, replaces);
      return {
        reads: fold.events,
        personalRows: fold.personal,
        groups: [{ name: groupOf(service, declared), parks: true, ...(replaces && { replaces: replaces.group }) }],
      };
    },
    warnings: () => doubts,
    outline: ({ service }) => viewOutline(service, declared),
    get: (route) => readRoute(declared, route),
  };
  for (const grouping of indexes.totals) totals[grouping.name] = declareTotals(declared, grouping);
  return declared;
}

/** The key of a view that appends names no single row, so it is the view's filter. */
function lookupsOf({ key, by = [] }: AnyDefinition, { appendsTo }: Fold): Pick<View, 'keyField' | 'by'> {
  if (appendsTo !== undefined) return { keyField: undefined, by: [appendsTo] };
  return { keyField: typeof key === 'string' ? key : undefined, by };
}
