import { PAGE_BYTES } from '@tradewind/chassis/bytes/page.ts';
import { Problem } from '@tradewind/chassis/http/problem.ts';
import { defineRoute, type Caller, type Route } from '@tradewind/chassis/http/route.ts';
import { jsonPointer, requestInvalid } from '@tradewind/chassis/http/validation.ts';
import { pascalCase } from '@tradewind/messages/names.ts';
import { replacePersonal, type PersonalField } from '@tradewind/messages/personal.ts';
import { z } from 'zod';
import { toTenantedSpec, type RouteSpec } from '../../http/route.ts';
import { isShown, shownSchema, toShown } from '../../http/shown-fields.ts';
import { listedIn } from '../../http/spec.ts';
import { isAllowed } from '../../http/write-request.ts';
import type { View, ViewReader, ViewTotals } from '../declared-view.ts';
import { toLiveViewRoute } from './changes.ts';
import { after, paging, pageOf } from './paging.ts';
import { readWaitOf } from './pending.ts';
import { QueryRefused } from './plan.ts';
import { filterOf, orderParameters, toOrder } from './query.ts';

const SUBJECT = 'personal.subject';
const subject = z
  .string()
  .optional()
  .meta({ description: "A person's id. The personal fields of all other people then have their placeholders." });

const KEY = 'row.key';
const rowKey = z.string().min(1).optional().meta({ description: 'Lists only the row with this key.' });

const READ_PROBLEMS = ['view-behind', 'view-rebuilding', 'view-unavailable'];

/** Creates the route by which the role `operator` reads a view's rows. It exists even if the service declares none. */
export function operatorRowsRoute(view: View, service: string, reader: ViewReader): Route {
  const spec = toTenantedSpec('get', `/views/${service}.${view.name}/rows`, {});
  return { ...listRoute(view, spec, reader, view.fold.personal), tag: 'Views' };
}

export function createViewRoute(view: View, spec: RouteSpec, reader: ViewReader, keyParam: string | undefined): Route {
  return toLiveViewRoute(view, keyParam ? rowRoute(view, spec, reader, keyParam) : listRoute(view, spec, reader));
}

function rowRoute(view: View, spec: RouteSpec, reader: ViewReader, keyParam: string): Route {
  return defineRoute({
    ...describeRead(view, spec, `One row of the view ${view.name}.`),
    query: z.strictObject({ after }),
    responses: { 200: { description: 'The row.', schema: shownSchema(spec, view.row.shape) ?? view.row } },
    problems: ['row-unknown', ...READ_PROBLEMS],
    async handle({ params: { [keyParam]: key = '', ...fields }, query, caller, deadline, headers }) {
      const where = restrict(fields, spec, caller);
      const row = where && (await reader.get(key, { where, after: query.after, deadline, wait: readWaitOf(headers) }));
      if (!row || !isAllowed(caller, spec, row))
        throw new Problem('row-unknown', `The view ${view.name} has no such row.`);
      return { status: 200, body: toShown(spec, row) };
    },
  });
}

/** @param personal is given for the operators' route, which also finds a row by its key, and the values of only one person. */
function listRoute(declared: View, spec: RouteSpec, reader: ViewReader, personal?: readonly PersonalField[]): Route {
  const view = withShownIndexes(declared, spec);
  const filters = filtersOf(view, view.by, spec);
  return defineRoute({
    ...describeRead(view, spec, describeList(view)),
    query: z.strictObject({
      ...filters,
      ...orderParameters(view),
      ...paging,
      ...(personal && { [SUBJECT]: subject, [KEY]: rowKey }),
    }),
    responses: { 200: { description: 'One page.', schema: pageOf(shownSchema(spec, view.row.shape) ?? view.row) } },
    problems: ['cursor-invalid', ...READ_PROBLEMS],
    async handle({
      params,
      query: { after, cursor, limit, [SUBJECT]: person, [KEY]: key, ...fields },
      caller,
      deadline,
      headers,
    }) {
      const where = restrict({ ...params, ...valuesOf(filters, fields) }, spec, caller);
      const options = {
        ...toOrder(view, fields),
        after,
        cursor,
        limit,
        deadline,
        wait: readWaitOf(headers),
        maxBytes: PAGE_BYTES,
      };
      const read = async (within: NonNullable<typeof where>) => {
        if (!personal || typeof key !== 'string') return reader.list({ ...options, where: within }).catch(refuseQuery);
        const { appendsTo } = view.fold;
        if (appendsTo !== undefined) {
          const isExcluded = String(within[appendsTo] ?? key) !== key;
          return isExcluded ? { items: [] } : reader.list({ ...options, where: { [appendsTo]: key } });
        }
        const row = await reader.get(key, { where: within, after, deadline, wait: options.wait });
        return { items: row ? [row] : [] };
      };
      const page = where ? await read(where) : { items: [] };
      if (personal && typeof person === 'string')
        return { status: 200, body: { ...page, items: page.items.map((row) => withoutOthers(personal, row, person)) } };
      return {
        status: 200,
        body: listedIn(spec.shows) ? { ...page, items: page.items.map((row) => toShown(spec, row)) } : page,
      };
    },
  });
}

function describeList({ name, fold, indexes }: View): string {
  if (fold.appendsTo !== undefined) return `Entries of the view ${name}, those of a key in the order of their arrival.`;
  const order = indexes.sort.length + indexes.search.length > 0 ? 'by default in' : 'in';
  return `Rows of the view ${name}, ${order} the order of their keys.`;
}

/** Leaves out the indexes of hidden fields, since a filter, an order or a search would reveal their values. */
function withShownIndexes(view: View, spec: RouteSpec): View {
  const { sort, search } = view.indexes;
  const shown = (field: string) => isShown(spec, field);
  const indexes = { sort: sort.filter(({ field }) => shown(field)), search: search.every(shown) ? search : [] };
  const by = view.by.filter((field) => shown(field) || field === spec.owner);
  return { ...view, by, indexes: { ...view.indexes, ...indexes } };
}

export function createTotalsRoute(view: View, totals: ViewTotals, spec: RouteSpec, reader: ViewReader): Route {
  const filters = filtersOf(view, totals.by, spec);
  const route = defineRoute({
    ...describeRead(view, spec, `The totals ${totals.name} of the view ${view.name}, one for each group.`),
    query: z.strictObject({ ...filters, ...paging }),
    responses: { 200: { description: 'One page.', schema: pageOf(totals.item) } },
    problems: ['cursor-invalid', 'sum-too-large', ...READ_PROBLEMS],
    async handle({ params, query: { after, cursor, limit, ...fields }, caller, deadline, headers }) {
      const where = restrict({ ...params, ...valuesOf(filters, fields) }, spec, caller);
      if (!where) return { status: 200, body: { items: [] } };
      const page = await reader
        .totals(totals.name, { where, after, cursor, limit, deadline, wait: readWaitOf(headers) })
        .catch(refuseQuery);
      return { status: 200, body: page };
    },
  });
  return toLiveViewRoute(view, route);
}

/** Returns the query parameters for those of `fields` that the path does not have. */
function filtersOf({ row }: View, fields: readonly string[], { params }: RouteSpec): Record<string, z.ZodType> {
  const open = fields.filter((field) => !params.includes(field));
  return Object.fromEntries(open.map((field) => [field, filterOf(row.shape[field]).optional()]));
}

function valuesOf(filters: object, query: Record<string, unknown>): Record<string, string> {
  return Object.fromEntries(Object.entries(query).filter(([name]) => Object.hasOwn(filters, name))) as Record<
    string,
    string
  >;
}

export function refuseQuery(error: unknown): never {
  if (!(error instanceof QueryRefused)) throw error;
  const detail = `${error.message.charAt(0).toUpperCase()}${error.message.slice(1)}.`;
  throw requestInvalid([{ pointer: jsonPointer(['query', error.parameter]), detail }]);
}

export function describeRead(
  { name }: { name: string },
  { path, params, operationId, takesToken, roles, summary, tenanted = false }: RouteSpec,
  otherwise: string,
) {
  return {
    method: 'GET' as const,
    audience: 'public' as const,
    path,
    operationId,
    takesToken,
    roles,
    tenanted,
    summary: summary ?? otherwise,
    tag: pascalCase(name),
    ...(params.length > 0 && { params: z.strictObject(shapeOf(params, z.string())) }),
  };
}

function shapeOf<Schema>(names: string[], schema: Schema): Record<string, Schema> {
  return Object.fromEntries(names.map((name) => [name, schema]));
}

/**
 * Adds the condition that a customer owns the row. It comes first, so that a list reads no index entries of others.
 * @returns undefined if the customer asks for the rows of someone else
 */
export function restrict<Value>(
  fields: Readonly<Record<string, Value>>,
  { owner }: Pick<RouteSpec, 'owner'>,
  caller: Caller,
): Record<string, Value | string> | undefined {
  if (owner === undefined || caller.role !== 'customer') return fields;
  const { [owner]: asked = caller.customerId, ...others } = fields;
  return asked === caller.customerId ? { [owner]: asked, ...others } : undefined;
}

function withoutOthers(fields: readonly PersonalField[], row: unknown, person: string): unknown {
  return replacePersonal(fields, row, (found) => (found.subject === person ? found.value : found.field.erased));
}
