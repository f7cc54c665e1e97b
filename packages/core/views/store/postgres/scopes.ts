import { scopedKey, splitKey } from '../../fold/scope.ts';

/** Returns what the column `generation` has after the generation's name, for the data of one scope. */
export function suffixOf(tenant: string | undefined): string {
  return tenant === undefined ? '' : `/${tenant}`;
}

/** Returns the columns `generation` and `key` under which a scoped key is stored. */
export function toColumns(generation: string, scoped: string): { scope: string; key: string } {
  const { tenant, key } = splitKey(scoped);
  return { scope: generation + suffixOf(tenant), key };
}

/** Returns scoped keys as the two lists that a statement unnests. */
export function toColumnLists(generation: string, keys: string[]): [scopes: string[], keys: string[]] {
  const columns = keys.map((key) => toColumns(generation, key));
  return [columns.map(({ scope }) => scope), columns.map(({ key }) => key)];
}

/** Returns the scoped key of a stored row. */
export function fromColumns(generation: string, { scope, key }: { scope: string; key: string }): string {
  return scopedKey(scope === generation ? undefined : scope.slice(generation.length + 1), key);
}

/** Returns the SQL condition for all scopes of a generation. The digit 0 is the character after the slash. */
export function inAnyScope(generation: string): string {
  return `generation >= ${generation} and generation < (${generation} || '0')`;
}
