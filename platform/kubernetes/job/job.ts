/** The fields of Kubernetes objects that this code reads. */
export interface JobContainer {
  name: string;
  args?: string[];
  env?: { name: string; value?: string }[];
  volumeMounts?: { name: string; mountPath: string; readOnly?: boolean }[];
}
export interface JobPodSpec {
  nodeName?: string;
  containers: JobContainer[];
  volumes?: { name: string; projected?: { sources: { configMap: { name: string } }[] } }[];
}
interface Metadata {
  name?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
}
export interface CronJob {
  metadata: { name: string };
  spec: { jobTemplate: { metadata?: Metadata; spec: { template: { metadata?: Metadata; spec: JobPodSpec } } } };
}
export interface Job {
  apiVersion: string;
  kind: string;
  metadata: Metadata & { name: string };
  spec: CronJob['spec']['jobTemplate']['spec'];
}

export interface JobSettings {
  /** The Job's name. */
  name: string;
  /** The container's arguments, which replace the template's. */
  args: string[];
  env: Record<string, string>;
  /** ConfigMaps to mount as files in the folder `at`. */
  files?: { at: string; configMaps: string[] };
  /** The node to run on. By default the scheduler chooses. */
  node?: string;
}

/**
 * The volume in which scheduled Jobs keep their state. One-off Jobs do not mount it, since it may be attached to
 * another node.
 */
const STORAGE = 'tradewind-storage';

/**
 * Builds a one-off Job from the template of a suspended CronJob, which supplies its image, credentials and network
 * access.
 */
export function createJob({ spec: { jobTemplate } }: CronJob, { name, args, env, files, node }: JobSettings): Job {
  const { template, ...rest } = jobTemplate.spec;
  const [first, ...others] = template.spec.containers;
  if (!first) throw new Error('the CronJob has no container');
  const volume =
    files === undefined
      ? []
      : [{ name: 'errand', projected: { sources: files.configMaps.map((each) => ({ configMap: { name: each } })) } }];
  const mount = files === undefined ? [] : [{ name: 'errand', mountPath: files.at, readOnly: true }];
  const container = {
    ...first,
    args,
    env: [
      ...(first.env ?? []).filter((each) => !(each.name in env)),
      ...Object.entries(env).map(([variable, value]) => ({ name: variable, value })),
    ],
    volumeMounts: [...withoutStorage(first.volumeMounts), ...mount],
  };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { ...jobTemplate.metadata, name },
    spec: {
      ...rest,
      template: {
        ...template,
        spec: {
          ...template.spec,
          ...(node !== undefined && { nodeName: node }),
          containers: [container, ...others],
          volumes: [...withoutStorage(template.spec.volumes), ...volume],
        },
      },
    },
  };
}

function withoutStorage<Named extends { name: string }>(all: Named[] = []): Named[] {
  return all.filter(({ name }) => name !== STORAGE);
}
