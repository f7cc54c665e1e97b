import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { outlineOf } from '@tradewind/core/systems/runtime/outline.ts';
import { build } from 'esbuild';
import { TOOLKIT_ARCHIVE } from '../files/images.ts';
import { KIND_CONFIG } from '../generate.ts';
import { programWorkloadsOf } from '../programs.ts';
import { pathInProject, type Project } from '../project.ts';
import { IMAGE_FOLDER, oneDatabaseWorkloadsOf, serves, workloadsOf, type Workload } from '../workloads.ts';

/**
 * The key for the console, the Jobs and the operator, which are built from the same files. No service can have this
 * name.
 */
const TOOLS = 'console';
const CACHES = ['.git', '.tradewind', '.venv', '__pycache__', 'node_modules'];
const NOT_IN_IMAGES = /^(node_modules|\..*|.*\.(md|log|tgz)|.*\.test\..*)$/;

/**
 * Computes a digest of each workload's sources, by workload name. A file counts for the workloads that import it. A
 * file that nothing imports counts for the workload whose folder it is in, or else for all. The gateway and the tools
 * also depend on what the services declare, but not on their code.
 */
export async function digestSources(project: Project): Promise<Map<string, string>> {
  const workloads = workloadsOf(project);
  const importers = await findImporters(project);
  const folders = ownFolders(project, workloads);
  const ownersOf = (file: string) =>
    importers.get(file) ?? folders.find(({ folder }) => file.startsWith(`${folder}/`))?.owners;
  const files = [...new Set([...listSources(project, workloads), ...importers.keys()])]
    .sort()
    .map((file) => ({ owners: ownersOf(file), line: `${file} ${digest(readSource(project, file))}` }));
  const declared = {
    gateway: project.declared,
    [TOOLS]: [project.declared, outlineOf(project.system, project.declared)],
  };
  const digests = new Map(
    workloads.map((workload) => {
      const owner = serves(workload) ? workload.name : TOOLS;
      const own = files.filter(({ owners }) => owners?.includes(owner) ?? true).map(({ line }) => line);
      const declaration = owner === 'gateway' || owner === TOOLS ? declared[owner] : {};
      return [workload.name, digest(JSON.stringify([own, declaration]))];
    }),
  );
  // On one database a pod runs the code of all workloads.
  const whole = digest([...digests.values()].join());
  for (const { name } of oneDatabaseWorkloadsOf(project)) digests.set(name, whole);
  for (const { name, image } of programWorkloadsOf(project))
    digests.set(name, digestFolder(path.join(project.root, image.context)));
  return digests;
}

/** Computes a digest of a program's folder. Nothing is known of its language, so every file counts but for the usual caches. */
function digestFolder(folder: string): string {
  const entries = readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !CACHES.includes(name));
  const lines = entries.map((entry) => {
    const file = path.join(folder, entry.name);
    if (entry.isDirectory()) return `${entry.name}/ ${digestFolder(file)}`;
    return `${entry.name} ${entry.isFile() ? digest(readFileSync(file)) : ''}`;
  });
  return digest(lines.sort().join('\n'));
}

/** Maps each file of the project to the workloads that import it, directly or not. */
async function findImporters(project: Project): Promise<Map<string, string[]>> {
  const { system, root } = project;
  const entries = [
    { owner: TOOLS, file: system.file },
    ...system.services.map(({ name }) => ({ owner: name, file: system.serviceFiles.get(name) ?? system.file })),
  ];
  const named = [system.console, system.workload].filter((file) => typeof file === 'string');
  const importers = new Map(
    named.map((file) => [pathInProject(project, path.resolve(path.dirname(system.file), file)), [TOOLS]]),
  );
  for (const { owner, file } of entries) {
    const { metafile } = await build({
      entryPoints: [file],
      absWorkingDir: root,
      bundle: true,
      packages: 'external',
      platform: 'node',
      format: 'esm',
      write: false,
      metafile: true,
      logLevel: 'silent',
    });
    for (const input of Object.keys(metafile.inputs).map((name) => name.replace(/ with \{.*\}$/, '')))
      importers.set(input, [...(importers.get(input) ?? []), owner]);
  }
  return importers;
}

/** Folders that belong to some workloads only, the deepest first. */
function ownFolders(project: Project, workloads: Workload[]): { folder: string; owners: string[] }[] {
  const { system, imagePerService, toolSources } = project;
  const folderOf = ({ name, image }: Workload) => {
    const file = system.serviceFiles.get(name);
    return path.posix.dirname(imagePerService ? image.dockerfile : file ? pathInProject(project, file) : '.');
  };
  const systemFile = pathInProject(project, system.file);
  const ofServices = [...Map.groupBy(workloads.filter(serves), folderOf)]
    .filter(([folder]) => !systemFile.startsWith(`${folder}/`))
    .map(([folder, owners]) => ({ folder, owners: owners.map(({ name }) => name) }));
  return [...ofServices, ...toolSources.map((folder) => ({ folder, owners: [TOOLS] }))].sort(
    (one, other) => other.folder.length - one.folder.length,
  );
}

/**
 * Lists the source files of the images. A folder with its own Dockerfile is skipped, since it holds another program.
 */
function listSources({ root, sources, chart, manifest, imagePerService }: Project, workloads: Workload[]): string[] {
  const dockerfiles = workloads.map(({ image }) => image.dockerfile);
  const generated = [IMAGE_FOLDER, chart, manifest, KIND_CONFIG, 'skaffold.yaml', 'skaffold.env'];
  const isOtherProgram = (folder: string) =>
    folder !== '.' &&
    existsSync(path.join(root, folder, 'Dockerfile')) &&
    !dockerfiles.includes(`${folder}/Dockerfile`);
  const list = (file: string): string[] => {
    const found = statSync(path.join(root, file), { throwIfNoEntry: false });
    if (!found || generated.includes(file)) return [];
    if (!found.isDirectory()) return found.isFile() ? [file] : [];
    const names = isOtherProgram(file) ? [] : readdirSync(path.join(root, file));
    return names.filter((name) => !NOT_IN_IMAGES.test(name)).flatMap((name) => list(path.posix.join(file, name)));
  };
  const recipe = imagePerService ? [] : [...dockerfiles, `${IMAGE_FOLDER}/Dockerfile.dockerignore`, TOOLKIT_ARCHIVE];
  return [...sources.flatMap(list), ...recipe.filter((file) => existsSync(path.join(root, file)))];
}

/**
 * Reads a source file for the digest. The Tradewind tarball is decompressed, since versions of npm compress the same
 * files differently.
 */
function readSource({ root }: Project, file: string): Buffer {
  const content = readFileSync(path.join(root, file));
  return file === TOOLKIT_ARCHIVE ? gunzipSync(content) : content;
}

function digest(content: string | Buffer): string {
  return createHash('sha256').update(content).digest('hex').slice(0, 16);
}
