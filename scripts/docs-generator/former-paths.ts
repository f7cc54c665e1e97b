import { readFileSync } from 'node:fs';
import { withRelativeLinks } from './links.ts';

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

/** Where the text is now, by the place below docs/ that the charts and messages of releases up to 0.4.0 name. */
const movedPages = {
  'backups.md': 'docs/operate/backups.md',
  'cluster.md#listeners': 'docs/operate/cluster.md#listeners',
  'dashboards.md': 'docs/operate/monitoring.md#dashboards',
  'deploy.md': 'docs/operate/kubernetes.md',
  'deploy.md#listeners': 'docs/operate/cluster.md#listeners',
  'invariants.md': 'docs/build/invariants.md',
  'kubernetes.md': 'docs/operate/kubernetes.md',
  'operator.md': 'docs/operate/operator.md',
  'personal-data.md': 'docs/build/personal-data.md',
  'tracing.md#on-kubernetes': 'docs/operate/monitoring.md#traces',
};

/** The same for places that only their comments and templates name. The package and the site have these pages, and the repository has not. */
const movedInPackage = {
  'architecture.md': 'docs/start/architecture.md',
  'benchmarks.md': 'docs/evidence/benchmarks.md',
  'compatibility.md': 'docs/reference/compatibility.md',
  'compose.md': 'docs/operate/compose.md',
  'configuration.md': 'docs/reference/configuration.md',
  'console.md': 'docs/operate/console.md',
  'declaration.md': 'docs/build/declaration.md',
  'e2e.md': 'docs/evidence/e2e.md',
  'errors.md': 'docs/reference/errors.md',
  'features.md': 'docs/reference/features.md',
  'listeners.md': 'docs/build/listeners.md',
  'partitions.md': 'docs/operate/scaling.md#partitions',
  'planted-bugs.md': 'docs/evidence/planted-bugs.md',
  'recovery.md': 'docs/operate/backups.md#recover',
  'sagas.md': 'docs/build/sagas.md',
  'simulation.md': 'docs/build/simulation.md',
  'testing.md': 'docs/build/testing.md',
  'tour.md': 'services/shop/docs/tour.md',
  'tutorial.md': 'docs/start/tutorial.md',
  'views.md': 'docs/build/views.md',
};

/** The same for pages that were beside their code, by the place from the root. */
const movedFromCode = {
  'operator/docs/canary.md': 'docs/operate/canary.md',
  'operator/docs/canary.md#rights': 'docs/operate/canary.md#rights',
  'operator/docs/resilient-service.md': 'docs/operate/operator.md',
  'packages/gateway/docs/gateway.md': 'docs/operate/gateway.md',
  'packages/gateway/docs/gateway.md#under-a-path-prefix': 'docs/operate/gateway.md#under-a-path-prefix',
};

/** Returns a page with a link for each moved page, by its former path below docs/. */
export function signpostsAtFormerPaths(): Map<string, string> {
  return signposts(movedPages);
}

/** Returns the pages that the builds of the package and the site add, by their paths from the root. */
export function signpostsForBuilds(): Map<string, string> {
  const pages = [...signposts(movedInPackage, 'for the package')];
  return new Map(pages.map(([name, text]) => [`docs/${name}`, withRelativeLinks(`docs/${name}`, text)]));
}

/** Returns a page with a link for each page that was beside its code, by its former path from the root. */
export function signpostsBesideCode(): Map<string, string> {
  return new Map([...signposts(movedFromCode)].map(([page, text]) => [page, withRelativeLinks(page, text)]));
}

function signposts(targets: Record<string, string>, origin = 'by `make docs`'): Map<string, string> {
  const pages = new Map<string, string>();
  for (const [former, target] of Object.entries(targets)) {
    const [name = '', anchor] = former.split('#');
    const head = pages.get(name) ?? `<!-- Written ${origin}. Earlier releases name this path. -->\n`;
    const mark = anchor ? `<a id="${anchor}"></a>` : '';
    pages.set(name, `${head}\n${mark}See [${target}](/${target}).\n`);
  }
  return pages;
}
