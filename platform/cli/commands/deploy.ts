import { once } from 'node:events';
import type { Deployed } from '@tradewind/deploy/deploy.ts';
import type { Project } from '@tradewind/deploy/project.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { Option, type Command } from 'commander';
import { addCommand } from '../command-help.ts';
import { parseDuration } from '../duration.ts';
import { firstLine, INTERRUPTED, UserError, writeResult, type CommandContext } from '../terminal.ts';
import { loadOwnProject, refreshFiles } from './generate.ts';
import { appendFile, parsePlatform } from './images.ts';
import { withOverrides } from './start.ts';

interface Options {
  topology?: string;
  context?: string;
  namespace?: string;
  data?: string;
  values?: string[];
  all?: true;
  platform?: string;
  wait: boolean;
  timeout: number;
  json?: true;
}

const TEN_MINUTES_MS = 600_000;

/** `tradewind deploy`: brings a system to Kubernetes, or runs it on real brokers in containers. */
export function deploy(program: Command, context: CommandContext): void {
  addCommand(program, 'deploy [file]', {
    summary: 'bring a system to a Kubernetes cluster, or run it on Kafka, RabbitMQ and PostgreSQL in containers',
    description:
      'Generates the files of the system, builds an image for what has changed, and upgrades the Helm release: only the services whose sources have changed get new pods. ' +
      "--topology kind (default) makes the cluster if it is missing; kubernetes uses kubectl's current cluster, and pushes to global.image.registry of your values; " +
      'compose runs each service as a process of this machine, until Ctrl-C.',
    examples: [
      'deploy',
      'deploy --topology kubernetes --namespace hotel --values deploy/chart/values-production.yaml',
      'deploy --topology compose',
    ],
    exits: {
      0: 'all pods are ready',
      1: 'the release did not become ready; `helm rollback` returns to the one before',
    },
  })
    .option(
      '--values <file>',
      'a further file of Helm values, which overrides deploy/values.yaml; can be repeated',
      appendFile,
    )
    .option('--all', 'build all images and replace all their pods, as for a new base image')
    .option(
      '--platform <platforms>',
      "what to build for, such as linux/arm64 (default: the nodes' platform)",
      parsePlatform,
    )
    .option('--no-wait', 'end once the release is applied, as for services that cannot be ready before a recovery')
    .addOption(
      new Option('--timeout <duration>', 'how long the pods may take to become ready')
        .argParser(parseDuration)
        .default(TEN_MINUTES_MS, '10m'),
    )
    .action(async (given: string | undefined, _: object, command: Command) => {
      const options = command.optsWithGlobals<Options>();
      const topology = options.topology ?? (context.env.TOPOLOGY || 'kind');
      if (topology === 'compose') return runOnCompose(await loadOwnProject(given), options, context);
      if (topology !== 'kind' && topology !== 'kubernetes')
        throw new UserError(`deploy takes the topology kind, kubernetes or compose, not ${topology}`);
      await deployToCluster(await loadOwnProject(given), { ...options, topology }, context);
    });
}

async function deployToCluster(
  project: Project,
  options: Options & { topology: 'kind' | 'kubernetes' },
  context: CommandContext,
): Promise<void> {
  const { topology, values = [], all = false, timeout: timeoutMs, json } = options;
  const { deploy: roll, RolloutFailed } = await import('@tradewind/deploy/deploy.ts');
  await refreshFiles(project, context);
  const env = withOverrides(context.env, { CONTEXT: options.context, NAMESPACE: options.namespace });
  try {
    const done = await roll(project, {
      cluster: resolveCluster(topology, env),
      values,
      all,
      platform: options.platform,
      waits: options.wait,
      timeoutMs,
      say: context.err,
      interrupted: () => context.interrupted(),
    });
    writeResult(context, json, done, () => describeDeployed(done, options.wait));
  } catch (error) {
    if (context.interrupted().aborted) {
      context.err('tradewind: interrupted; what Helm has applied stays, and the next `deploy` continues from there');
      return context.exit(INTERRUPTED);
    }
    if (!(error instanceof RolloutFailed)) throw error;
    context.err(`tradewind: ${firstLine(error)}`);
    context.exit(1);
  }
}

function describeDeployed({ release, context, namespace, oneDatabase }: Deployed, isReady: boolean): string {
  const place = `--context ${context} --namespace ${namespace}`;
  const next = oneDatabase
    ? [
        `  kubectl ${place} port-forward service/serve 8080   # the API and /docs`,
        `  kubectl ${place} exec deployment/serve -- tradewind status`,
      ]
    : [
        `  kubectl ${place} port-forward service/gateway 8080   # the API, /docs and /console`,
        `  npx tradewind --topology kubernetes ${place} status`,
      ];
  return [`${release} is ${isReady ? 'ready' : 'starting'}.`, ...next].join('\n');
}

async function runOnCompose(project: Project, { values = [], data }: Options, context: CommandContext): Promise<void> {
  const stopRequested = once(context.interrupted(), 'abort');
  const { composeVariables } = await import('@tradewind/deploy/compose.ts');
  const { serveCompose } = await import('@tradewind/run/compose/serve.ts');
  const env = { ...composeVariables(project, values), ...withOverrides(context.env, { DATA: data }) };
  await serveCompose(project.system.file, env, { say: context.err, stopRequested });
}
