import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TargetCluster } from '@tradewind/deploy/rollout/cluster.ts';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { addCommand, addCommandGroup } from '../command-help.ts';
import { chooseSystemFile } from '../system-file.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';
import { formatDatabases, showWork } from './backup/database-work.ts';
import { loadOwnProject, refreshFiles } from './generate.ts';
import { appendFile } from './images.ts';
import { withOverrides } from './start.ts';

interface Options {
  topology?: string;
  context?: string;
  namespace?: string;
  json?: true;
}

const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** `tradewind cluster`: makes a local cluster for `skaffold dev` and `deploy`, and forwards its Grafana. */
export function cluster(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'cluster', {
    summary: 'make a kind cluster with Strimzi, Prometheus and Grafana',
    examples: ['cluster up', 'cluster forward'],
  });
  for (const add of [up, forward, prepare, share, copyDatabases]) add(parent, context);
}

function up(parent: Command, context: CommandContext): void {
  addCommand(parent, 'up [file]', {
    summary: 'check this machine, make the kind cluster, and install what it lacks',
    description:
      'Checks the tools, their versions, the memory of Docker and the limits of inotify. Then it makes the kind cluster tradewind, or $CLUSTER, unless that exists, ' +
      "and installs Strimzi, Prometheus and Grafana. In a system's folder it first runs `generate`, so that `skaffold dev` can follow.",
    examples: ['cluster up', 'cluster up --only check'],
    exits: {
      0: 'the cluster is ready',
      2: 'failed; the error message says why, and running the command again continues',
    },
  })
    .addOption(new Option('--only <part>', 'do one part, and generate nothing').choices(['check', 'nodes', 'addons']))
    .option('--cloudnative-pg', "also install CloudNativePG's operator, its plugin for backups, and cert-manager")
    .option('--force', 'go on although the check expects the cluster to fail')
    .action(async (given: string | undefined, _: object, command: Command) => {
      const options = command.optsWithGlobals<
        Options & { only?: 'check' | 'nodes' | 'addons'; force?: true; cloudnativePg?: true }
      >();
      const { only, force, json, cloudnativePg: withCloudNativePG = false } = options;
      const target = await targetOf(options, context);
      const { kind } = target;
      if (kind === undefined)
        throw new UserError(`${target.context} is no kind cluster: name a context that begins with kind-`);
      const root = only ? '.' : await generateFiles(given, context);
      const { bringUp } = await import('@tradewind/deploy/cluster/up.ts');
      await bringUp(
        { ...target, kind },
        { root, only, withCloudNativePG, env: context.env, say: context.err, isStrict: !force },
      );
      const done = only === 'check' ? 'This machine can make the cluster.' : `${target.context} is ready.`;
      writeResult(context, json, { context: target.context }, () => done);
    });
}

/** Generates the files of the user's system, if there is one. @returns the project's root, or else the current folder. */
async function generateFiles(given: string | undefined, context: CommandContext): Promise<string> {
  if (!chooseSystemFile(given)) return '.';
  const project = await loadOwnProject(given);
  const { packToolkit } = await import('@tradewind/deploy/generate.ts');
  await refreshFiles(project, context);
  await packToolkit(project);
  return project.root;
}

function forward(parent: Command, context: CommandContext): void {
  addCommand(parent, 'forward', {
    summary: 'forward Grafana and Prometheus to this machine, until Ctrl-C',
    examples: ['cluster forward'],
    exits: { 0: 'those that the cluster has were forwarded' },
  })
    .option('--while <pid>', 'return at once, and forward for as long as this process lives', parsePid)
    .action(async (_: object, command: Command) => {
      const options = command.optsWithGlobals<Options & { while?: number }>();
      const target = await targetOf(options, context);
      const { describeForwarded, forwardMonitoring } = await import('@tradewind/deploy/cluster/forward.ts');
      const forwarded = await forwardMonitoring(target.context, options.while ?? process.pid);
      writeResult(context, options.json, forwarded, () => describeForwarded(forwarded, target.context));
      if (options.while === undefined && Object.values(forwarded).some(Boolean))
        await sleep(LONGEST_TIMER_MS, undefined, { signal: context.interrupted() }).catch(() => undefined);
    });
}

function parsePid(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('It must be the id of a process.');
  return Number(text);
}

function prepare(parent: Command, context: CommandContext): void {
  addCommand(parent, 'prepare [file]', {
    summary: "prepare a cluster for a system's chart, as `deploy` does; skaffold.yaml calls this",
    description:
      "Makes the namespace, applies the operator's CRD if your values use it, and installs Strimzi into a kind cluster that lacks it. " +
      'It writes the Helm values that follow from the cluster: without the Prometheus operator, they turn monitoring off.',
    examples: ['cluster prepare --output cluster-values.json'],
    exits: { 0: 'the chart can be installed' },
  })
    .requiredOption('--output <file>', 'where to write the values')
    .option('--values <file>', 'a further file of Helm values; can be repeated', appendFile)
    .action(async (given: string | undefined, _: object, command: Command) => {
      const options = command.optsWithGlobals<Options & { output: string; values?: string[] }>();
      const project = await loadOwnProject(given);
      const { prepareCluster } = await import('@tradewind/deploy/cluster/prepare.ts');
      const { valuesFilesOf } = await import('@tradewind/deploy/deploy.ts');
      const { readOwnValues } = await import('@tradewind/deploy/rollout/own-values.ts');
      const valueAt = readOwnValues(valuesFilesOf(project, options.values ?? []));
      const target = await targetOf(options, context);
      const values = await prepareCluster(project, { cluster: target, valueAt, say: context.err });
      // A new image must not get older files, such as those of an earlier `skaffold dev`.
      const { shareSavedFiles } = await import('@tradewind/deploy/cluster/saved-files.ts');
      const { syncedRootOf } = await import('@tradewind/deploy/files/skaffold-hooks.ts');
      const { root, release } = project;
      await shareSavedFiles(target, { root, release, into: syncedRootOf(project), say: context.err });
      mkdirSync(path.dirname(options.output), { recursive: true });
      writeFileSync(options.output, JSON.stringify(values));
      writeResult(context, options.json, values, () => `${target.context} is prepared for ${project.release}.`);
    });
}

/** The command does not load the system, since a saved file may have an error. */
function share(parent: Command, context: CommandContext): void {
  addCommand(parent, 'share <release>', {
    summary: 'give new pods the files saved under `skaffold dev`; skaffold.yaml calls this',
    examples: ['cluster share hotel --into /app'],
    exits: { 0: 'the ConfigMap RELEASE-saved-files is up to date' },
  })
    .requiredOption('--into <folder>', "the project's root in a pod")
    .action(async (release: string, _: object, command: Command) => {
      const options = command.optsWithGlobals<Options & { into: string }>();
      const { shareSavedFiles } = await import('@tradewind/deploy/cluster/saved-files.ts');
      const target = await targetOf(options, context);
      const files = await shareSavedFiles(target, { root: '.', release, into: options.into, say: context.err });
      writeResult(context, options.json, { files }, () => `Saved files for new pods: ${files.length}`);
    });
}

function copyDatabases(parent: Command, context: CommandContext): void {
  addCommand(parent, 'copy-databases', {
    summary: "copy databases from the chart's own PostgreSQL to CloudNativePG, or between its clusters",
    description:
      'Closes each database that `global.postgres.next` puts elsewhere, and copies it there. Its service answers 503 until you deploy with the new values. The original is kept. docs/operate/postgresql.md has the steps.',
    examples: ['cluster copy-databases --topology kubernetes'],
    exits: { 0: 'the copies are complete', 2: 'it was refused or failed, and the originals are open' },
  })
    .option('--undo', 'open the originals again, if you have not yet deployed with the new values')
    .action(async (_: object, command: Command) => {
      const options = command.optsWithGlobals<Options & { undo?: true }>();
      const target = await targetOf(options, context);
      const move = await import('@tradewind/kubernetes/postgres/move.ts');
      const { runAlone } = await import('@tradewind/kubernetes/postgres/work.ts');
      if (options.undo) {
        const reopened = await showWork(context, (work) => runAlone(target, work, () => move.undoCopies(target)));
        if (reopened)
          writeResult(
            context,
            options.json,
            { reopened },
            () => `These databases are open again: ${reopened.join(', ')}.`,
          );
        return;
      }
      const databases = await showWork(context, (work) =>
        runAlone(target, work, () => move.copyDatabases(target, work)),
      );
      const next = 'Now move the values of global.postgres.next to global.postgres, and deploy.';
      if (databases) writeResult(context, options.json, { databases }, () => `${formatDatabases(databases)}\n${next}`);
    });
}

async function targetOf({ topology, context, namespace }: Options, { env }: CommandContext): Promise<TargetCluster> {
  const { identifyCluster } = await import('@tradewind/deploy/rollout/cluster.ts');
  const where = (topology ?? env.TOPOLOGY) === 'kubernetes' ? 'kubernetes' : 'kind';
  return identifyCluster(resolveCluster(where, withOverrides(env, { CONTEXT: context, NAMESPACE: namespace })));
}
