import { podOf, findManifest, type Manifest } from './manifest.ts';

interface Part {
  name: string;
  items?: { key: string; path: string }[];
}
type Source = { configMap: Part } | { secret: Part };

/** Returns the files that Kubernetes would mount in a server's /etc/tradewind, by path. */
export function mountedFiles(manifests: Manifest[], server: 'postgres' | 'rabbitmq'): Record<string, string> {
  const { projected } = podOf(findManifest(manifests, 'StatefulSet', server))?.spec.volumes?.find(
    ({ name }) => name === 'tradewind',
  ) as { projected: { sources: Source[] } };
  return Object.assign(
    {},
    ...projected.sources.map((source) => {
      const [kind, { name, items }] =
        'configMap' in source ? (['ConfigMap', source.configMap] as const) : (['Secret', source.secret] as const);
      const { data = {}, stringData } = findManifest(manifests, kind, name);
      const decode = kind === 'Secret' ? atob : String;
      const texts = stringData ?? Object.fromEntries(Object.entries(data).map(([key, text]) => [key, decode(text)]));
      return items ? Object.fromEntries(items.map(({ key, path }) => [path, texts[key]])) : texts;
    }),
  ) as Record<string, string>;
}
