import { parseAllDocuments } from 'yaml';

interface Container {
  image: string;
  command?: string[];
  args?: string[];
  env?: { name: string; value?: string; valueFrom?: { secretKeyRef?: Reference & { key: string } } }[];
  volumeMounts?: { name: string; mountPath: string }[];
}
interface Reference {
  name: string;
  optional?: boolean;
  items?: { key: string; path: string }[];
}
interface Volume {
  name: string;
  configMap?: Reference;
  projected?: { sources: { secret?: Reference; configMap?: Reference }[] };
}
interface Resource {
  kind: string;
  metadata: { name: string };
  data?: Record<string, string>;
  stringData?: Record<string, string>;
  spec?: { template?: { spec: { containers: Container[]; volumes?: Volume[] } }; jobTemplate?: Pick<Resource, 'spec'> };
}

/** What a kubelet would give to a pod's container. */
export interface Pod {
  name: string;
  command: string[];
  args: string[];
  env: Record<string, string>;
  /** The text of each mounted file, by its path. */
  files: Record<string, string>;
}

/** Returns the pods of a rendered chart that run an image. @param standIn gives the secrets that the chart does not make */
export function readPods(rendered: string, image: string, standIn: (key: string) => string): Pod[] {
  const resources = parseAllDocuments(rendered).flatMap((document) => (document.toJSON() as Resource | null) ?? []);
  const dataOf = ({ name }: Reference): Record<string, string> => {
    const found = resources.find((each) => each.metadata.name === name && /^(Secret|ConfigMap)$/.test(each.kind));
    const decode = (text: string) => (found?.kind === 'Secret' ? Buffer.from(text, 'base64').toString() : text);
    const entries = Object.entries(found?.data ?? {}).map(([key, text]) => [key, decode(text)] as const);
    return { ...Object.fromEntries(entries), ...found?.stringData };
  };
  /** Returns no entry for an optional value that is absent. */
  const toEntry = (name: string, from: Reference, key: string): [string, string][] => {
    const value = dataOf(from)[key] ?? (from.optional ? undefined : standIn(key));
    return value === undefined ? [] : [[name, value]];
  };
  const filesOf = (folder: string, volume?: Volume) =>
    (volume?.projected?.sources ?? [{ configMap: volume?.configMap }])
      .flatMap((source) => Object.values(source).flatMap((from) => from ?? []))
      .flatMap((from) =>
        (from.items ?? Object.keys(dataOf(from)).map((key) => ({ key, path: key }))).flatMap(({ key, path }) =>
          toEntry(`${folder}/${path}`, from, key),
        ),
      );
  return resources.flatMap(({ metadata, spec }) => {
    const { containers = [], volumes = [] } = (spec?.jobTemplate?.spec ?? spec)?.template?.spec ?? {};
    return containers
      .filter((container) => container.image === image)
      .map(({ command = [], args = [], env = [], volumeMounts = [] }) => {
        const variables = env.flatMap(({ name, value = '', valueFrom: { secretKeyRef: from } = {} }) =>
          from ? toEntry(name, from, from.key) : [[name, value] as const],
        );
        const files = volumeMounts.flatMap(({ name, mountPath }) =>
          filesOf(
            mountPath,
            volumes.find((each) => each.name === name),
          ),
        );
        return {
          name: metadata.name,
          command,
          args,
          env: Object.fromEntries(variables),
          files: Object.fromEntries(files),
        };
      });
  });
}
