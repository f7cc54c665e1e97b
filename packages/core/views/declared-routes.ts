import { findRepeated, refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { z } from 'zod';
import { checkExposure, ONLY_OWNER } from '../http/exposure.ts';
import { checkOwner, refuseFieldOptions, type RouteSpec } from '../http/route.ts';
import type { Served } from '../http/served.ts';
import { checkShown } from '../http/shown-fields.ts';
import type { Part } from '../parts/part.ts';
import type { View, ViewTotals } from './declared-view.ts';
import type { Grouping } from './indexes/indexes.ts';

export interface ViewRoutePart extends Part<undefined, never> {
  readonly kind: 'view-route';
  readonly serves: Served<View>;
}

export interface TotalsRoutePart extends Part<undefined, never> {
  readonly kind: 'totals-route';
  readonly view: View;
  readonly serves: Served<ViewTotals>;
}

/**
 * Declares a view's `GET` route. A path parameter that is listed in `by` filters the rows. Any other parameter at the
 * end of the path is the key of one row; without such a parameter, the route returns a list.
 * @throws CodedError `declaration-invalid`
 */
export function readRoute(view: View, spec: RouteSpec): ViewRoutePart {
  const keyParam = findKeyParam(view, spec);
  checkOwner(spec, Object.keys(view.row.shape), `the view ${view.name}`);
  checkShown(spec, Object.keys(view.row.shape), `the view ${view.name}`);
  if (keyParam === undefined) checkList(view, spec);
  checkExposure(spec, {
    method: 'GET',
    reach: `every row of the view ${view.name}`,
    shows: Object.keys(view.row.shape),
    ...(keyParam === undefined && { guards: ONLY_OWNER }),
  });
  return {
    kind: 'view-route',
    uses: [view],
    serves: { action: keyParam ? 'get' : 'list', target: view, route: spec, keyParam },
  };
}

/** Declares one of a view's totals as a target for `get`. The path's parameters and the owner filter the groups. */
export function declareTotals(view: View, grouping: Grouping): View['totals'][string] {
  const { name } = grouping;
  const totals: View['totals'][string] = {
    kind: 'totals',
    name,
    by: grouping.by.map(({ field }) => field),
    item: totalSchema(view, grouping),
    get(spec): TotalsRoutePart {
      refuseRule(spec);
      refuseFieldOptions(spec, ['shows'], 'the declaration of the totals chooses their fields');
      const fixed = [...new Set([...(spec.owner === undefined ? [] : [spec.owner]), ...spec.params])];
      if (!fixed.every((field) => totals.by.slice(0, fixed.length).includes(field)))
        refuseDeclaration(
          `GET ${spec.path} filters the totals ${name} of the view ${view.name}: begin their "by" with ${fixed.join(', ')}`,
        );
      checkExposure(spec, { method: 'GET', reach: `the totals ${name} of the view ${view.name}`, guards: ONLY_OWNER });
      return {
        kind: 'totals-route',
        uses: [view],
        serves: { action: 'totals', target: totals, route: spec },
        view,
      };
    },
  };
  return totals;
}

function findKeyParam({ name, by, keyField, row, fold }: View, { path, params }: RouteSpec): string | undefined {
  const repeated = findRepeated(params);
  if (repeated) refuseDeclaration(`GET ${path} has the parameter ${repeated} twice`);
  const keys = params.filter((param) => param === keyField || !by.includes(param));
  if (fold.appendsTo !== undefined && keys.length > 0)
    refuseDeclaration(
      `GET ${path} has ${keys[0]}, but the view ${name} appends, and is read by ${fold.appendsTo} alone`,
    );
  const mayBeKey = (param: string) =>
    param === keyField || (path.endsWith(`{${param}}`) && (keyField === undefined || !Object.hasOwn(row.shape, param)));
  const stray = keys.find((param) => !mayBeKey(param)) ?? keys[1];
  if (stray) refuseDeclaration(`GET ${path} filters by ${stray}: add that field to "by" of the view ${name}`);
  return keys[0];
}

export function refuseRule({ path, allow }: RouteSpec): void {
  if (allow) refuseDeclaration(`GET ${path} reads many rows, so it can have no rule: use owner or roles`);
}

function checkList({ name, by, fold }: View, spec: RouteSpec): void {
  const { path, owner } = spec;
  refuseRule(spec);
  if (owner === undefined || by.includes(owner)) return;
  const cure =
    fold.appendsTo === undefined
      ? `add that field to "by" of the view ${name}`
      : `the view ${name} appends, so only its key ${fold.appendsTo} can be the owner`;
  refuseDeclaration(`GET ${path} lists by its owner ${owner}: ${cure}`);
}

/** Returns the schema of one group of a view's totals. */
function totalSchema({ row }: View, { by, sum }: Grouping): View['totals'][string]['item'] {
  const valueOf = (field: z.ZodType): z.ZodType =>
    field instanceof z.ZodOptional ? z.nullable(field.unwrap()) : field;
  return z.strictObject({
    ...Object.fromEntries(by.map(({ field }) => [field, valueOf(row.shape[field] as z.ZodType)])),
    count: z.int().meta({ description: 'The number of rows in the group.' }),
    sum: z.strictObject(Object.fromEntries(sum.map((field) => [field, z.number()]))),
  });
}
