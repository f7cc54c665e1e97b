import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { programWorkloadsOf } from '../programs.ts';
import { pathInProject, type Project } from '../project.ts';
import { fillIn, readTemplate, readToolkitJson } from '../toolkit.ts';
import { IMAGE_FOLDER, serves, workloadsOf } from '../workloads.ts';
import type { GeneratedFile } from './decide.ts';
import { chain, findLockOwner, installationBy, USE_TARBALL } from './package-manager.ts';

/** The path of the packed copy of Tradewind that the image installs. */
export const TOOLKIT_ARCHIVE = `${IMAGE_FOLDER}/tradewind.tgz`;

/** Returns the text that a file will have once it is generated, which may be the user's. */
type Foresee = (file: GeneratedFile) => string;

/** Generates the shared Dockerfile with its supporting files, or one Dockerfile for each service. */
export function imageFiles(project: Project, foresee: Foresee): GeneratedFile[] {
  const { imagePerService, root, descriptions } = project;
  if (!imagePerService) return sharedImageFiles(project, foresee);
  const template = readFileSync(path.join(root, imagePerService.template), 'utf8');
  const workloads = workloadsOf(project).filter(serves);
  const texts = ofDistinctSizes(
    workloads.map(({ name }) => fillIn(template, { name, description: descriptions[name] ?? name })),
  );
  return workloads.map(({ image }, at) => ({ path: image.dockerfile, edits: 'kept', text: texts[at] ?? '' }));
}

/**
 * Adds empty lines until no two texts have the same size. BuildKit mistakes a Dockerfile for the previous one if both
 * have the same size and modification time, and in a fresh checkout the times are equal.
 */
export function ofDistinctSizes(texts: string[]): string[] {
  const sizes = new Set<number>();
  return texts.map((text) => {
    let padded = text;
    while (sizes.has(Buffer.byteLength(padded))) padded += '\n';
    sizes.add(Buffer.byteLength(padded));
    return padded;
  });
}

function sharedImageFiles(project: Project, foresee: Foresee): GeneratedFile[] {
  const { release, system, chart, manifest } = project;
  const systemFile = pathInProject(project, system.file);
  if (!/^[\w./-]+$/.test(systemFile))
    throw new Error(`a Dockerfile cannot name ${systemFile}: use letters, digits, dots and hyphens in its path`);
  const texts = {
    name: release,
    folder: IMAGE_FOLDER,
    systemFile,
    operatorPackages: operatorPackages(project),
    ...installSteps(project),
  };
  const text = readTemplate('Dockerfile.template', texts);
  const dockerfile: GeneratedFile = { path: `${IMAGE_FOLDER}/Dockerfile`, edits: 'kept', text };
  const ignored = [
    ...programFolders(project).flatMap((folder) => [folder, `!${folder}/*.ts`]),
    '**/node_modules',
    '**/.*',
    '!.npmrc',
    // An edited Dockerfile that does not name this file would keep it in the image, and it may have a token.
    ...(foresee(dockerfile).includes('.yarnrc.yml') ? ['!.yarnrc.yml'] : []),
    '!.yarn/patches',
    '**/*.test.*',
    '**/*.md',
    '**/*.log',
    '*.tgz',
    '*.env',
    IMAGE_FOLDER,
  ];
  const lines = (all: string[]) => `${all.join('\n')}\n`;
  const inFolder = (file: string) => path.posix.relative(IMAGE_FOLDER, file);
  return [
    dockerfile,
    {
      path: `${IMAGE_FOLDER}/Dockerfile.dockerignore`,
      edits: 'kept',
      text: lines([...ignored, 'skaffold.yaml', '**/*~', 'kind-config.yaml', `!${TOOLKIT_ARCHIVE}`, `!${manifest}`]),
    },
    {
      path: `${IMAGE_FOLDER}/.gitignore`,
      edits: 'kept',
      text: lines([TOOLKIT_ARCHIVE, `${chart}/charts/*.tgz`].map(inFolder)),
    },
  ];
}

/** Lists the folders that hold a program and no service. The shared image leaves them out, so a change there does not rebuild it. */
function programFolders(project: Project): string[] {
  const { file, serviceFiles } = project.system;
  const ours = [file, ...serviceFiles.values()].map((each) => pathInProject(project, each));
  const folders = programWorkloadsOf(project).map(({ image }) => image.context);
  return folders.filter((folder) => !folder.startsWith('.') && !ours.some((each) => each.startsWith(`${folder}/`)));
}

/** Returns the parts of the Dockerfile that install the project's packages from its lock. */
function installSteps({ root }: Project): { copyLock: string; install: string } {
  const manager = findLockOwner(root);
  if (manager.name === 'npm')
    return {
      copyLock: 'COPY package.json package-lock.json* .npmrc* ./',
      install:
        'SCARF_ANALYTICS=false npm install --omit=dev --save-prod --no-audit --no-fund --loglevel=error tradewind@file:/tmp/tradewind.tgz $OPERATOR_PACKAGES',
    };
  const { files, commands } = installationBy(manager, false);
  const patches = ['patches', '.yarn/patches'].filter((folder) => existsSync(path.join(root, folder)));
  const addOperator = 'for each in $OPERATOR_PACKAGES; do npm pkg set "dependencies.${each%@*}=${each##*@}"; done';
  return {
    copyLock: [`COPY ${files} ./`, ...patches.map((folder) => `COPY ${folder} ${folder}`)].join('\n'),
    install: chain(['export SCARF_ANALYTICS=false', ...USE_TARBALL, addOperator, ...commands]),
  };
}

/**
 * Returns the extra packages that the operator needs. The Kubernetes client is too large to be a dependency of
 * Tradewind itself.
 */
function operatorPackages({ system }: Project): string {
  const name = '@kubernetes/client-node';
  const { dependencies } = readToolkitJson<{ dependencies: Record<string, string> }>('operator/package.json');
  return system.partOf === undefined ? `${name}@${dependencies[name]}` : '';
}
