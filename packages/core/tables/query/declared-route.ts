import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { checkExposure, ONLY_OWNER } from '../../http/exposure.ts';
import { checkOwner, refuseFieldOptions, type RouteSpec } from '../../http/route.ts';
import type { Served } from '../../http/served.ts';
import type { Part } from '../../parts/part.ts';
import { refuseRule } from '../../views/declared-routes.ts';
import type { Query } from './definition.ts';
import type { Exports } from './export.ts';

export interface QueryRoutePart extends Part<unknown, never> {
  readonly kind: 'query-route';
  readonly serves: Served<Query>;
}

export const csvExports: Part<Exports, never> = {
  kind: 'exports',
};

/**
 * Declares the `GET` route of a query.
 * @throws CodedError `declaration-invalid`
 */
export function queryRoute(query: Query, spec: RouteSpec, doubts: string[]): QueryRoutePart {
  const subject = `the query ${query.name}`;
  const stray = spec.params.find((param) => !(param in query.input.shape));
  if (stray) refuseDeclaration(`GET ${spec.path} has the parameter ${stray}: add it to the "input" of ${subject}`);
  refuseFieldOptions(spec, ['shows'], `the "row" of ${subject} chooses its fields`);
  checkOwner(spec, Object.keys(query.row.shape), `the "row" of ${subject}`);
  if (!query.single) {
    checkOwner(spec, Object.keys(query.input.shape), `the "input" of ${subject}`);
    refuseRule(spec);
  }
  checkExposure(spec, {
    method: 'GET',
    reach: `every row of ${subject}`,
    ...(!query.single && { guards: ONLY_OWNER }),
  });
  return {
    kind: 'query-route',
    uses: [query.tables, ...query.projections, csvExports],
    serves: { action: 'query', target: query, route: spec },
    warnings: () => doubts,
    unplayed: subject,
  };
}
