import { readFileSync } from 'node:fs';

/** Files of k8s/, by the path below platform/kubernetes/ that the documents of 0.1.0 and 0.2.0 name. */
const moved = {
  'namespace.yaml': 'k8s/namespace.yaml',
  'values-development.yaml': 'k8s/values/development.yaml',
  'addons/kube-prometheus-stack.yaml': 'k8s/addons/kube-prometheus-stack.yaml',
};

/**
 * Returns a copy of each moved file, by its former path below platform/. A symbolic link would not do: it leads nowhere
 * in an image or the npm package, and some checkouts turn it into text.
 */
export function copiesAtFormerPaths(): Map<string, string> {
  return new Map(
    Object.entries(moved).map(([former, source]) => [
      `kubernetes/${former}`,
      `# Generated from ${source} by \`make docs\`, because earlier releases named this path. Edit that file.\n` +
        readFileSync(new URL(`../../${source}`, import.meta.url), 'utf8'),
    ]),
  );
}

/** Returns the page that the `runbook_url` of each alert leads to. It has each alert's anchor, and a link to its runbook. */
export function runbooksAtFormerPath(): string {
  const runbooks = readFileSync(new URL('../../docs/reference/alerts.md', import.meta.url), 'utf8');
  const links = [...runbooks.matchAll(/^#+ (Tradewind\w+)$/gm)].map(([, name = '']) => {
    const anchor = name.toLowerCase();
    return `- <a id="${anchor}"></a>[${name}](/docs/reference/alerts.md#${anchor})`;
  });
  return ['<!-- Written by `make docs`. Alerts link to this path. -->', '', '# Runbooks', '', ...links, ''].join('\n');
}
