import { existsSync } from 'node:fs';
import path from 'node:path';
import type { Program } from '@tradewind/core/programs/program.ts';
import { pathInProject, type Project } from './project.ts';
import type { Workload } from './workloads.ts';

/** Returns the name of a program's Deployment, and its key in the values. A remote service has the plain name. */
export function workloadNameOf({ name }: Program): string {
  return `${name}-program`;
}

/** Lists the programs that the chart runs. The others run elsewhere. */
export function hostedProgramsOf({ declared: { programs = [] } }: Project): Program[] {
  return programs.filter(({ build, image }) => (build ?? image) !== undefined);
}

/** Lists the programs whose images are built from the project. */
export function programWorkloadsOf(project: Project): (Workload & { image: { context: string } })[] {
  return hostedProgramsOf(project).flatMap((program) => {
    if (program.build === undefined) return [];
    const name = workloadNameOf(program);
    const context = pathInProject(project, path.resolve(path.dirname(project.system.file), program.build)) || '.';
    const image = {
      repository: `${project.release}-${name}`,
      dockerfile: path.posix.join(context, 'Dockerfile'),
      context,
    };
    return [{ name, kind: 'program', image }];
  });
}

/** @throws Error in one line, for a program that the chart cannot run */
export function checkPrograms(project: Project): void {
  const { root, system } = project;
  const names = hostedProgramsOf(project).map(workloadNameOf);
  const taken = system.services.find(({ name }) => names.includes(name));
  if (taken) throw new Error(`the chart needs the name ${taken.name} for a program: rename that service`);
  const lacking = programWorkloadsOf(project).find(({ image }) => !existsSync(path.join(root, image.dockerfile)));
  if (lacking)
    throw new Error(
      `there is no ${lacking.image.dockerfile} for ${lacking.name}: write it, or replace the option build by image`,
    );
}
