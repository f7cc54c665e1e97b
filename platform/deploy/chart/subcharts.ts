import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { GeneratedFile } from '../files/decide.ts';
import type { Project } from '../project.ts';
import { TOOLKIT } from '../toolkit.ts';

const CHARTS = path.join(TOOLKIT, 'charts');
const OURS = /^(service|system|operator)(\/|-\d[^/]*\.tgz$)/;

/** Copies Tradewind's charts into a system's chart, so that a clone of the project renders with helm alone. */
export function subchartFiles(project: Project): GeneratedFile[] {
  if (hasOriginals(project)) return [];
  // Helm installs each chart in that folder, also one that Chart.yaml does not list.
  const names = ['service', 'system', ...(project.system.partOf === undefined ? ['operator'] : [])];
  return names.flatMap((name) =>
    listFiles(path.join(CHARTS, name))
      .filter((file) => !file.startsWith('README'))
      .map((file) => ({
        path: `${project.chart}/charts/${name}/${file}`,
        edits: 'lost',
        text: readFileSync(path.join(CHARTS, name, file), 'utf8'),
      })),
  );
}

/** Returns the `repository` of one of Tradewind's charts in Chart.yaml. For Helm, an empty one means the folder charts/. */
export function repositoryOf(project: Project, name: string): string {
  if (!hasOriginals(project)) return '';
  return `file://${path.relative(path.join(project.root, project.chart), path.join(CHARTS, name))}`;
}

/** Lists the templates and archives of another version of Tradewind in a system's chart, which Helm would render too. */
export function findLeftovers(project: Project, current: GeneratedFile[]): string[] {
  if (hasOriginals(project)) return [];
  return listFiles(path.join(project.root, project.chart, 'charts'))
    .filter((file) => OURS.test(file))
    .map((file) => `${project.chart}/charts/${file}`)
    .filter((file) => !current.some((each) => each.path === file));
}

/** Whether the project is Tradewind's own repository, where the charts are committed already. */
export function hasOriginals({ root }: Project): boolean {
  return root === TOOLKIT;
}

function listFiles(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith('.'))
    .map(({ parentPath, name }) => path.relative(folder, path.join(parentPath, name)).split(path.sep).join('/'))
    .sort();
}
