import type { Program } from '@tradewind/core/programs/program.ts';
import { toVariable } from '@tradewind/messages/names.ts';
import { hostedProgramsOf, programWorkloadsOf, workloadNameOf } from '../programs.ts';
import type { Project } from '../project.ts';
import { toYamlBlock, type Values } from './yaml.ts';

/** The Deployment that takes the place of the gateway and of each service, on one database. */
const SERVE = 'serve';

/** Generates the parts of values.yaml that run programs in other languages. Their comments are for helm-docs. */
export function programDefaults(project: Project): string[] {
  return hostedProgramsOf(project).map((program) => {
    const values = toYamlBlock(workloadNameOf(program), valuesOf(project, program));
    return `# -- The program ${program.name}; it takes the values of charts/service.\n# @default -- its image and its caller\n${values}`;
  });
}

function valuesOf(project: Project, program: Program): Values {
  const { caller, image, health } = program;
  const name = workloadNameOf(program);
  const built = programWorkloadsOf(project).find((each) => each.name === name);
  return {
    program: { enabled: true, ...(image !== undefined && { image }), ...(health !== undefined && { health }) },
    ...(built && { image: { repository: built.image.repository } }),
    callers: [caller, SERVE],
    ...(caller !== 'gateway' && { reaches: ['gateway', SERVE], settings: { TRADEWIND_URL: 'http://gateway:8080' } }),
    scratch: true,
    monitor: { enabled: false },
    ...project.defaults[name],
  };
}

/**
 * Builds the values by which a workload reaches its programs, and the clusters of its sources.
 * @param callers the services that the workload runs, and `gateway` if it runs that.
 */
export function callerValues(project: Project, callers: string[]): Values & { secrets?: Values } {
  const { programs = [], services } = project.declared;
  const called = programs.filter(({ caller }) => callers.includes(caller));
  const hosted = hostedProgramsOf(project).filter((program) => called.includes(program));
  const sources = services.flatMap((each) => (callers.includes(each.name) && each.sources) || []);
  const connectsBy = [
    ...called.map((each) => each.urlVariable),
    ...sources.flatMap((each) => [each.brokersVariable, toVariable(each.name, 'KAFKA_OAUTH_TOKEN_URL')]),
  ];
  const secretOf = (program: Program) => ({
    secret: `${workloadNameOf(program)}-credentials`,
    key: 'TRADEWIND_SECRET',
  });
  return {
    ...(hosted.length > 0 && {
      callsPrograms: Object.fromEntries(hosted.map((each) => [each.urlVariable, workloadNameOf(each)])),
      balances: true,
      secrets: Object.fromEntries(hosted.map((each) => [each.secretVariable, secretOf(each)])),
    }),
    ...(connectsBy.length > 0 && { connectsBy }),
  };
}
