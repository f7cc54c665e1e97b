import { existsSync, readFileSync } from 'node:fs';
import { parse } from 'yaml';

/** Returns the Helm value at a path, such as `global.image.registry`, from the last values file that sets it. */
export type ValueReader = (...path: string[]) => unknown;

/**
 * Reads the user's values files.
 * @throws Error in one line, for a file that is missing or is not YAML
 */
export function readOwnValues(files: string[]): ValueReader {
  const documents = files.map(readValues).reverse();
  const valueAt = (document: unknown, path: string[]) =>
    path.reduce((value, key) => (value as Record<string, unknown> | null | undefined)?.[key], document);
  return (...path) => documents.map((document) => valueAt(document, path)).find((value) => value !== undefined);
}

function readValues(file: string): unknown {
  if (!existsSync(file)) throw new Error(`there is no file of values ${file}`);
  try {
    return parse(readFileSync(file, 'utf8'), { merge: true });
  } catch (cause) {
    throw new Error(`${file} is not YAML: ${(cause as Error).message}`, { cause });
  }
}

export function runsServices(valueAt: ValueReader): boolean {
  return valueAt('runAs', 'services') !== false;
}

export function usesOperator(valueAt: ValueReader): boolean {
  return valueAt('resilience', 'enabled') === true;
}

/** Whether the chart renders resources of CloudNativePG. It renders none if the values name a server of the user's. */
export function usesCloudNativePG(valueAt: ValueReader): boolean {
  const at = (...path: string[]) => valueAt('global', 'postgres', ...path);
  const namesServer = (at('host') ?? 'postgres') !== 'postgres' || at('peers', '0') !== undefined;
  return !namesServer && (at('cloudNativePG') === true || at('next', 'cloudNativePG') === true);
}
