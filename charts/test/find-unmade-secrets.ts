import { podOf, type Manifest } from './manifest.ts';

interface Reference {
  name?: string;
  secretName?: string;
  key?: string;
  items?: { key: string }[];
  optional?: boolean;
}

/**
 * Finds the Secrets without which a pod cannot start, and which neither the rendering nor an operator makes.
 * @returns their names, and `NAME/KEY` for a key that a rendered Secret lacks.
 */
export function findUnmadeSecrets(manifests: Manifest[]): string[] {
  const ofOperators = manifests.flatMap(({ kind, metadata: { name } }) => {
    if (kind === 'Kafka') return `${name}-cluster-ca-cert`;
    if (kind === 'Cluster') return `${name}-ca`;
    return kind === 'KafkaUser' ? name : [];
  });
  const unmade = referencesIn(manifests.map(podOf)).flatMap(
    ({ secretName = '', name = secretName, key, items = [] }) => {
      const made = manifests.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === name);
      if (!made) return ofOperators.includes(name) ? [] : name;
      const keys = key === undefined ? items.map((item) => item.key) : [key];
      return keys.filter((each) => !(each in { ...made.data, ...made.stringData })).map((each) => `${name}/${each}`);
    },
  );
  return [...new Set(unmade)].sort();
}

function referencesIn(value: unknown): Reference[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value as Record<string, Reference>)
    .flatMap(([field, inner]) => (/^secret(Ref|KeyRef)?$/.test(field) ? inner : referencesIn(inner)))
    .filter(({ optional }) => !optional);
}
