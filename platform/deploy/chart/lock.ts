import { createHash } from 'node:crypto';
import { parse } from 'yaml';
import { toYaml } from './yaml.ts';

/** The fields of a dependency, in the order in which Helm hashes them. */
const FIELDS = ['name', 'version', 'repository', 'condition', 'alias'];

/**
 * Returns the Chart.lock that Helm would write for a Chart.yaml whose dependencies are all in charts/. Without a lock, Flux
 * takes each alias for a missing chart, and adds a second copy, whose defaults then replace each null of the values.
 */
export function lockOf(definition: string): string {
  const { dependencies: wanted } = parse(definition) as { dependencies: Record<string, string>[] };
  const dependencies = wanted.map(({ name, version, repository }) => ({ name, version, repository }));
  // Go's JSON escapes the `>` of a range of versions.
  const hashed = JSON.stringify([wanted, dependencies], FIELDS).replaceAll('>', '\\u003e');
  return toYaml({ dependencies, digest: `sha256:${createHash('sha256').update(hashed).digest('hex')}` });
}
