import type { Manifest } from '../../charts/test/manifest.ts';

/** An entry of `resourceSelector.deny`. */
export interface Denied {
  groupKind: string;
  labels: string[];
}

/** The chart's kinds that skaffold labels with its run id, wherever they have metadata. */
const LABELLED = new Set([
  'CronJob.batch',
  'Deployment.apps',
  'Job.batch',
  'Kafka.kafka.strimzi.io',
  'Service',
  'StatefulSet.apps',
]);
/** The fields that skaffold leaves unlabelled by default, unless `deny` names the kind. */
const LEFT_OUT: Denied[] = [
  { groupKind: 'Job.batch', labels: ['.spec.template.metadata.labels'] },
  { groupKind: 'StatefulSet.apps', labels: ['.spec.volumeClaimTemplates.metadata.labels'] },
];

/** Paths of the labels that each run of skaffold changes in a manifest. */
export function changedLabels({ apiVersion, kind, ...fields }: Manifest, deny: Denied[]): string[] {
  const groupKind = apiVersion.includes('/') ? `${kind}.${apiVersion.split('/')[0]}` : kind;
  if (!LABELLED.has(groupKind)) return [];
  const { labels: denied = [] } = [...deny, ...LEFT_OUT].find((each) => each.groupKind === groupKind) ?? {};
  return denied.includes('.*') ? [] : [...new Set(labelsBelow(fields, ''))].filter((path) => !denied.includes(path));
}

/** Lists the paths of all labels in a value. Entries of a list have the path of the list. */
function labelsBelow(value: unknown, path: string): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => labelsBelow(each, path));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    key === 'metadata' ? [`${path}.metadata.labels`] : labelsBelow(each, `${path}.${key}`),
  );
}
