import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { topicOf } from '@tradewind/messages/names.ts';
import { chartFiles } from './chart/chart.ts';
import { lockOf } from './chart/lock.ts';
import { scalingWarnings } from './chart/scaling.ts';
import { findLeftovers, hasOriginals } from './chart/subcharts.ts';
import { decideFile, type GeneratedFile } from './files/decide.ts';
import { imageFiles, TOOLKIT_ARCHIVE } from './files/images.ts';
import { skaffoldFiles } from './files/skaffold.ts';
import { checkPrograms } from './programs.ts';
import type { Project } from './project.ts';
import { runProgram } from './rollout/programs.ts';
import { readTemplate, toJsonFile, TOOLKIT } from './toolkit.ts';

export const KIND_CONFIG = 'kind-config.yaml';

export interface GenerateOptions {
  /** Whether only to report stale files, without writing them. */
  check?: boolean | undefined;
  /** Whether to overwrite edited generated files. The user's own values stay. */
  force?: boolean | undefined;
}

/** The result of generating, as paths relative to the project's root. */
export interface Generated {
  /** The files that were written or removed or, with `check`, would be. */
  written: string[];
  /** Files that were left alone since the user has edited them, and that would now be generated differently. */
  outdated: string[];
  /** What the written files leave out, a line each. */
  warnings: string[];
}

/**
 * Writes the files that deploying a system to a cluster needs.
 * @throws Error in one line, before it has written anything
 */
export function generate(project: Project, { check = false, force = false }: GenerateOptions = {}): Generated {
  checkPrograms(project);
  const decided = filesOf(project, force).map((file) => {
    const target = path.join(project.root, file.path);
    return { ...file, target, decision: decideFile(file, readPresent(target), force) };
  });
  const outdated = decided.filter(({ decision }) => decision.action === 'outdated');
  const blocking = outdated.find(({ edits }) => edits === 'in-the-way');
  if (blocking)
    throw new Error(
      `${blocking.path} must follow the system, but was edited: move your changes into a file of values, then run \`tradewind generate --force\``,
    );
  const written = decided.flatMap(({ decision, ...file }) =>
    decision.action === 'write' ? [{ ...file, ...decision }] : [],
  );
  const leftovers = findLeftovers(project, decided);
  if (!check) apply(project, written, leftovers);
  return {
    written: [...written.map((file) => file.path), ...leftovers],
    outdated: outdated.map((file) => file.path),
    warnings: written.some((file) => file.path.endsWith('/values-scaling.yaml'))
      ? scalingWarnings(project.declared.services)
      : [],
  };
}

function readPresent(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

/** Returns the text that a file will have once the files are written. */
function foreseeText(present: string | undefined, generated: GeneratedFile | undefined, force: boolean): string {
  const decision = generated && decideFile(generated, present, force);
  return decision?.action === 'write' ? decision.content : (present ?? '');
}

function filesOf(project: Project, force: boolean): GeneratedFile[] {
  const { system, declared, manifest, values } = project;
  const service = system.services[0]?.name ?? '';
  const own = readTemplate('values.yaml', { service, topic: topicOf(service) });
  const foresee = (file: string, generated?: GeneratedFile) =>
    foreseeText(readPresent(path.join(project.root, file)), generated, force);
  const images = imageFiles(project, (file) => foresee(file.path, file));
  const files: (GeneratedFile | false)[] = [
    ...chartFiles(project),
    ...images,
    { path: manifest, edits: 'lost', text: toJsonFile(declared) },
    ...skaffoldFiles(project, (dockerfile) =>
      foresee(
        dockerfile,
        images.find((file) => file.path === dockerfile),
      ),
    ),
    system.partOf === undefined && { path: KIND_CONFIG, edits: 'kept', text: readTemplate(KIND_CONFIG) },
    values !== false && { path: values, edits: 'expected', text: own },
  ];
  return files.filter((file) => file !== false);
}

/**
 * Packs the running copy of Tradewind for the project's image, since a build cannot reach the tarball or repository
 * that it was installed from.
 */
export async function packToolkit({ root, imagePerService }: Project): Promise<void> {
  if (imagePerService) return;
  const folder = mkdtempSync(path.join(tmpdir(), 'tradewind-pack-'));
  try {
    // npm crashes on a package among the links of pnpm, so it gets a copy of that.
    const source = TOOLKIT.includes('/.pnpm/') ? path.join(folder, 'copy') : TOOLKIT;
    if (source !== TOOLKIT) cpSync(TOOLKIT, source, { recursive: true });
    await runProgram('npm', ['pack', source, '--ignore-scripts', '--loglevel=error'], { cwd: folder });
    const archive = readdirSync(folder).find((name) => name.endsWith('.tgz')) ?? '';
    const [packed, target] = [path.join(folder, archive), path.join(root, TOOLKIT_ARCHIVE)];
    // A running `skaffold dev` would build a new image if the same archive were written again.
    if (!existsSync(target) || !readFileSync(target).equals(readFileSync(packed))) copyFileSync(packed, target);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function apply(project: Project, written: { target: string; content: string }[], leftovers: string[]): void {
  for (const file of leftovers) rmSync(path.join(project.root, file));
  for (const { target, content } of written) {
    mkdirSync(path.dirname(target), { recursive: true });
    writeFileSync(target, content);
    // The lock is written only with Chart.yaml, since Helm keeps it up to date for a user who edits that file.
    if (target === path.join(project.root, project.chart, 'Chart.yaml') && !hasOriginals(project))
      writeFileSync(target.replace(/yaml$/, 'lock'), lockOf(content));
  }
}
