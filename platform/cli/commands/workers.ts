import { partsIn } from '@tradewind/console/system-parts.ts';
import { isFailing } from '@tradewind/core/workers/failing.ts';
import { toWorkerName } from '@tradewind/core/workers/queue-name.ts';
import type { WorkerReport } from '@tradewind/core/workers/runtime/schemas.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import { Argument, type Command } from 'commander';
import { withApi, type OperatorApi } from '../api.ts';
import { addCommand, addCommandGroup } from '../command-help.ts';
import { suggest } from '../completion/suggest.ts';
import { formatWaiting } from '../saga-delays.ts';
import { fetchRoutes } from '../served-routes.ts';
import { formatTable } from '../table.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';

/** `tradewind workers`: lists, pauses and resumes workers. */
export function workers(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'workers', {
    summary: 'see what waits for each worker, and why; pause and resume workers',
    examples: ['workers list', `workers pause ${someWorker(context)}`, `workers resume ${someWorker(context)}`],
  });
  for (const add of [list, pause, resume]) add(parent, context);
}

const someWorker = ({ system }: CommandContext) => system.names.queues[0] ?? 'WORKER';

function list(parent: Command, context: CommandContext): void {
  addCommand(parent, 'list', {
    summary: 'list the workers with their states, the commands that wait for them, and the last error',
    examples: ['workers list', 'workers list --json'],
    exits: { 0: 'the list was printed, even if it is empty' },
  }).action(({ json }: { json?: true }, command: Command) =>
    withApi(command, context, async (api) => {
      const all = await fetchWorkers(api);
      writeResult(context, json, all, () =>
        all.length === 0
          ? 'The system has no worker.'
          : formatTable(['WORKER', 'STATE', 'SINCE', 'BY', 'COMMANDS WAIT', 'LONGEST', 'WHY'], all.map(toRow)),
      );
    }),
  );
}

async function fetchWorkers(api: OperatorApi): Promise<WorkerReport[]> {
  const { withWorkers } = partsIn(await fetchRoutes(api));
  const ofService = (service: string) =>
    api.request<{ workers: WorkerReport[] }>({ method: 'GET', path: `/worker-states/${service}` });
  return (await Promise.all(withWorkers.map(ofService))).flatMap((each) => each.workers);
}

function toRow(report: WorkerReport): string[] {
  const { worker, status, since = '', by = '', reason, lastError } = report;
  return [
    worker,
    isFailing(report, Date.now()) ? 'failing' : status,
    since,
    describePrincipal(by),
    ...formatWaiting(report, Date.now()),
    [reason, lastError].filter(Boolean).join('; last error: '),
  ];
}

function pause(parent: Command, context: CommandContext): void {
  addCommand(parent, 'pause', {
    summary: 'stop the calls of a worker in all processes, until it is resumed',
    description:
      'Within 5 s, no process begins a further call of the worker. Its commands wait, also over a restart. ' +
      'A step that has a time limit can run out meanwhile.',
    examples: [`workers pause ${someWorker(context)} --reason "maintenance at the provider"`],
    changes: true,
    exits: { 0: 'the worker is paused' },
  })
    .addArgument(workerArgument(context))
    .option('--reason <text>', 'why it is paused')
    .action((worker: string, { reason, json }: { reason?: string; json?: true }, command: Command) =>
      withApi(command, context, async (api) => {
        const state = await send(api, 'pause', { worker, reason });
        writeResult(
          context,
          json,
          state,
          () => `${worker} is paused, by ${describePrincipal(state.by ?? '')} since ${state.since}`,
        );
      }),
    );
}

function resume(parent: Command, context: CommandContext): void {
  addCommand(parent, 'resume', {
    summary: 'let a paused worker go on',
    examples: [`workers resume ${someWorker(context)}`, 'workers resume --all'],
    changes: true,
    exits: { 0: 'the worker is not paused any more' },
  })
    .addArgument(workerArgument(context).argOptional())
    .option('--all', 'resume every paused worker')
    .action((worker: string | undefined, { all, json }: { all?: true; json?: true }, command: Command) => {
      if ((worker === undefined) === (all === undefined)) throw new UserError('name one worker, or give --all');
      return withApi(command, context, async (api) => {
        const paused = async () => (await fetchWorkers(api)).filter(({ status }) => status === 'paused');
        const names = worker === undefined ? (await paused()).map((each) => each.worker) : [worker];
        const states = await Promise.all(names.map((each) => send(api, 'resume', { worker: each })));
        const lines = states.map((each) => `${each.worker} is ${each.status}`);
        writeResult(context, json, all ? states : states[0], () => lines.join('\n') || 'No worker is paused.');
      });
    });
}

function workerArgument({ system }: CommandContext): Argument {
  const worker = new Argument('<worker>', "name of the worker's queue, as `list` shows it").argParser(toWorkerName);
  return suggest(worker, system.names.queues);
}

async function send(api: OperatorApi, verb: string, body: { worker: string; reason?: string | undefined }) {
  const service = partsIn(await fetchRoutes(api)).withWorkers.find((each) => body.worker.startsWith(`${each}.`));
  if (service === undefined)
    throw new UserError(`no service has the worker ${body.worker}; \`tradewind workers list\` shows the names`);
  return api.request<WorkerReport>({ method: 'POST', path: `/worker-states/${service}/${verb}`, body });
}
