import type { Manifest } from '../../charts/test/manifest.ts';

interface Rule {
  groupKind: string;
  labels: string[];
  image?: string[];
}

/** `resourceSelector` of skaffold.yaml. */
export type Selector = Record<'allow' | 'deny', Rule[]>;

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
const LEFT_OUT: Rule[] = [
  { groupKind: 'Job.batch', labels: ['.spec.template.metadata.labels'] },
  { groupKind: 'StatefulSet.apps', labels: ['.spec.volumeClaimTemplates.metadata.labels'] },
];

/** Paths of the labels that each run of skaffold changes in a manifest. */
export function changedLabels(manifest: Manifest, { allow, deny }: Selector): string[] {
  const isOwn = ({ groupKind }: Rule) => groupKind === groupKindOf(manifest);
  if (!LABELLED.has(groupKindOf(manifest))) return [];
  const { labels: denied = [] } = [...deny, ...LEFT_OUT].find(isOwn) ?? {};
  const all = allow.find(isOwn)?.labels ?? [...new Set(labelsBelow(manifest, ''))];
  return denied.includes('.*') ? [] : all.filter((path) => !denied.includes(path));
}

/** Whether skaffold finds a workload's images, and so prints the logs of its pods. Any rule under `deny` hides a kind. */
export function showsImages(manifest: Manifest, { allow, deny }: Selector): boolean {
  const isOwn = ({ groupKind }: Rule) => groupKind === groupKindOf(manifest);
  return !deny.some(isOwn) && (allow.find(isOwn) ?? { image: ['.*'] }).image?.includes('.*') === true;
}

function groupKindOf({ apiVersion, kind }: Manifest): string {
  return apiVersion.includes('/') ? `${kind}.${apiVersion.split('/')[0]}` : kind;
}

/** Lists the paths of all labels in a value. Entries of a list have the path of the list. */
function labelsBelow(value: unknown, path: string): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => labelsBelow(each, path));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    key === 'metadata' ? [`${path}.metadata.labels`] : labelsBelow(each, `${path}.${key}`),
  );
}
