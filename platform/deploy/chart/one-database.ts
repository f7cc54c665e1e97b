import { KEYS_VARIABLE } from '@tradewind/core/privacy/keys/port.ts';
import { upstreamSettings } from '@tradewind/core/programs/upstream.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { identityConfig } from '@tradewind/gateway/config.ts';
import { logLayoutConfig, topicsConfig } from '@tradewind/host/config.ts';
import { oneDatabaseConfig } from '@tradewind/run/running-system/one-database/config.ts';
import { serveSchema } from '@tradewind/run/serve/config.ts';
import { z } from 'zod';
import { pathInProject, type Project } from '../project.ts';
import { oneDatabaseWorkloadsOf, type Workload } from '../workloads.ts';
import { callerValues } from './program-values.ts';
import { requiredSettings } from './required-settings.ts';
import { keyStoreOf } from './workload-values.ts';
import { toYamlBlock, type Values } from './yaml.ts';

const SECRET = 'database';
const POSTGRES_PORT = 5432;

const ABOUT: Record<string, string> = {
  oneDatabase: 'Runs `tradewind serve`, if `runAs.oneDatabase` is set. It takes the values of charts/service',
  oneDatabaseLedger: 'Runs `tradewind ledger check` on that database, on demand or on a `schedule`',
};

/** Generates the part of values.yaml that installs a system on one database. Its comments are for helm-docs. */
export function oneDatabaseDefaults(project: Project): string {
  const workloads = oneDatabaseWorkloadsOf(project).map(
    (workload) =>
      `# -- ${ABOUT[workload.name]}.\n# @default -- its program and Secret\n${toYamlBlock(workload.name, valuesOf(project, workload))}`,
  );
  const forms = [
    'runAs:',
    '  # -- Whether each service has pods of its own, with the gateway, the console and the servers.',
    '  services: true',
    '  # -- Whether one Deployment runs the whole system on a database of yours. values-one-database.yaml has the values for it.',
    '  oneDatabase: false',
    '',
  ];
  return [forms.join('\n'), ...workloads].join('\n');
}

/** Returns the schema of the variables of `tradewind serve`, and of the commands that run beside it. */
export function oneDatabaseVariables({ services, upstreams }: System): z.ZodObject {
  return z.object({
    ...Object.assign({}, ...services.map(({ settings }) => settings)),
    ...upstreamSettings({ upstreams }),
    ...oneDatabaseConfig,
    ...logLayoutConfig,
    ...topicsConfig,
    ...identityConfig,
    ...serveSchema.shape,
    [KEYS_VARIABLE]: z.string().describe('The store of personal keys, on another server than `DATABASE_URL`'),
    TOPOLOGY: z.enum(['database']).describe('Where the command line finds the system'),
  } as z.ZodRawShape);
}

function valuesOf(project: Project, { kind, image }: Workload): Values {
  const { imagePerService, system } = project;
  const run = (...args: string[]) =>
    imagePerService ? { args: ['platform/cli/main.ts', ...args] } : { command: ['/app/.toolkit/bin/tradewind'], args };
  const optional = (key: string) => ({ secret: SECRET, key, optional: true });
  const shared = {
    image: { repository: image.repository },
    settings: { TOPOLOGY: 'database' },
    secrets: {
      DATABASE_URL: { secret: SECRET, key: 'DATABASE_URL' },
      DATABASE_DIRECT_URL: optional('DATABASE_DIRECT_URL'),
      [KEYS_VARIABLE]: optional(KEYS_VARIABLE),
    },
    serveDatabases: { DATABASE_URL: 'serve', ...keyStoreOf(system.services) },
    network: { egress: [{ ports: [{ port: POSTGRES_PORT, protocol: 'TCP' }] }] },
    // The ledger spills to /tmp, also when `kubectl exec` runs it in a pod of the Deployment.
    scratch: true,
    resources: { requests: { cpu: '250m', memory: '256Mi' }, limits: { memory: '1Gi' } },
  };
  const asCaller = callerValues(project, ['gateway', ...system.services.map(({ name }) => name)]);
  return kind === 'job'
    ? {
        name: 'serve-ledger',
        workload: 'CronJob',
        ...run('ledger', 'check'),
        scheduledArgs: ['--allow-in-flight'],
        test: { enabled: true, args: ['--allow-in-flight'] },
        ...shared,
      }
    : {
        name: 'serve',
        replicas: 2,
        spread: 'ScheduleAnyway',
        ...run('serve', pathInProject(project, system.file)),
        ...requiredSettings(project, image, [...system.services, { settings: upstreamSettings(system) }]),
        ...shared,
        ...asCaller,
        secrets: { ...shared.secrets, ...asCaller.secrets },
      };
}
