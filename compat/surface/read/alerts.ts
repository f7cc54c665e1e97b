import { spawnSync } from 'node:child_process';
import { parseAllDocuments } from 'yaml';
import type { Facts, Part } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';

interface Manifest {
  kind: string;
  spec: { groups: { rules: { alert?: string; record?: string; labels?: Record<string, string> }[] }[] };
}

export function hasHelm(): boolean {
  return spawnSync('helm', ['version']).error === undefined;
}

/**
 * Reads the alerts and recorded series of the platform's chart. Routes of Alertmanager match an alert's name and
 * labels.
 */
export async function readAlerts(tree: Tree): Promise<Part> {
  await tree.run('helm', 'dependency', 'build', '--skip-refresh', 'charts/platform');
  const flags = ['--namespace=tradewind', '--kube-version=1.34.0'];
  const rendered = await tree.run('helm', 'template', 'tradewind', 'charts/platform', ...flags);
  const rules = parseAllDocuments(rendered, { merge: true })
    .map((document) => document.toJS() as Manifest | null)
    .flatMap((manifest) => (manifest?.kind === 'PrometheusRule' ? manifest.spec.groups : []))
    .flatMap((group) => group.rules);
  const facts: Facts = {};
  for (const { alert, record, labels = {} } of rules) {
    const subject = alert ?? `series ${record}`;
    const pairs = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
    facts[subject] = { labels: [...new Set([...(facts[subject]?.labels ?? []), ...pairs])].sort() };
  }
  return { facts };
}
