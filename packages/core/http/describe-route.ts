import { pascalCase } from '@tradewind/messages/names.ts';
import type { PartContext } from '../parts/part.ts';
import type { RouteSpec } from './route.ts';

/** Builds the fields of a route definition that all declared routes share. */
export function describeRoute({ contract }: PartContext, route: RouteSpec, summary: string) {
  const { path, operationId, keyScope, takesToken, roles, tenanted = false, bodyLimit } = route;
  const tag = pascalCase(contract.service);
  return {
    path,
    operationId,
    keyScope,
    takesToken,
    roles,
    tenanted,
    tag,
    summary: route.summary ?? summary,
    audience: 'public' as const,
    ...(bodyLimit !== undefined && { bodyLimit }),
  };
}
