import { randomUUID } from 'node:crypto';
import { partsIn } from '@tradewind/console/system-parts.ts';
import type { ScheduleReport, ScheduleRun } from '@tradewind/core/schedules/runtime/schemas.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import { Argument, type Command } from 'commander';
import { withApi, type OperatorApi } from '../api.ts';
import { addCommand, addCommandGroup } from '../command-help.ts';
import { suggest } from '../completion/suggest.ts';
import { fetchRoutes, unknownName } from '../served-routes.ts';
import { formatTable } from '../table.ts';
import { writeResult, type CommandContext } from '../terminal.ts';

interface Options {
  id?: string;
  key?: string;
  reason?: string;
  json?: true;
}

const AFTER_A_PAUSE = {
  all: 'Each tick that it has missed runs now.',
  latest: 'Of the ticks that it has missed, the latest runs now.',
  skip: 'A tick that it has missed runs only if it is at most 10 minutes late.',
};

/** `tradewind schedules`: lists, pauses, resumes and runs schedules. */
export function schedules(program: Command, context: CommandContext): void {
  const name = someSchedule(context);
  const parent = addCommandGroup(program, 'schedules', {
    summary: 'see when each schedule ticks; pause, resume and run schedules',
    examples: ['schedules list', `schedules pause ${name}`, `schedules resume ${name}`, `schedules run ${name}`],
  });
  for (const add of [list, pause, resume, run]) add(parent, context);
}

const someSchedule = ({ system }: CommandContext) => system.names.schedules[0] ?? 'SCHEDULE';

function list(parent: Command, context: CommandContext): void {
  addCommand(parent, 'list', {
    summary: 'list the schedules with their states, their next ticks and their last runs',
    examples: ['schedules list', 'schedules list --id sub-1'],
    exits: { 0: 'the list was printed, even if it is empty' },
  })
    .option('--id <id>', 'show the ticks of this id, of the schedules that run for each id')
    .action(({ id, json }: Options, command: Command) =>
      withApi(command, context, async (api) => {
        const query = id === undefined ? '' : `?id=${encodeURIComponent(id)}`;
        const read = (name: string) =>
          api.request<ScheduleReport>({ method: 'GET', path: `/schedule-states/${name}${query}` });
        const all = await Promise.all(partsIn(await fetchRoutes(api)).schedules.map(read));
        const rows = all.map((each) => toRow(each, id));
        writeResult(context, json, all, () =>
          all.length === 0
            ? 'The system has no schedule.'
            : formatTable(['SCHEDULE', 'STATE', 'WHEN', 'NEXT', 'LAST RUN', 'PAUSED'], rows),
        );
      }),
    );
}

function toRow(
  { schedule, status, when, zone, key, next, lastRun, paused, late }: ScheduleReport,
  id: string | undefined,
): string[] {
  return [
    schedule,
    late ? `late since ${late.since}` : status,
    `${when} (${zone})`,
    next ?? (key !== undefined && id === undefined ? `for each ${key}` : 'none'),
    lastRun?.runId ?? '',
    paused
      ? [`since ${paused.since} by ${describePrincipal(paused.by)}`, paused.reason].filter(Boolean).join(': ')
      : '',
  ];
}

function pause(parent: Command, context: CommandContext): void {
  addCommand(parent, 'pause', {
    summary: 'stop the ticks of a schedule in all processes, until it is resumed',
    description: 'The pause outlasts a restart. Runs that have begun go on.',
    examples: [`schedules pause ${someSchedule(context)} --reason "the prices are wrong"`],
    changes: true,
    exits: { 0: 'the schedule is paused' },
  })
    .addArgument(scheduleArgument(context))
    .option('--reason <text>', 'why it is paused')
    .action((given: string, { reason, json }: Options, command: Command) =>
      withApi(command, context, async (api) => {
        const path = await pathOf(api, given, 'pause');
        const state = await api.request<ScheduleReport>({ method: 'POST', path, body: { reason } });
        writeResult(context, json, state, () => `${state.schedule} is ${state.status}.`);
      }),
    );
}

function resume(parent: Command, context: CommandContext): void {
  addCommand(parent, 'resume', {
    summary: 'let a paused schedule tick again',
    description: "The schedule's option missed says which of the ticks of the pause run now, as after an outage.",
    examples: [`schedules resume ${someSchedule(context)}`],
    changes: true,
    exits: { 0: 'the schedule is not paused any more' },
  })
    .addArgument(scheduleArgument(context))
    .action((given: string, { json }: Options, command: Command) =>
      withApi(command, context, async (api) => {
        const state = await api.request<ScheduleReport>({ method: 'POST', path: await pathOf(api, given, 'resume') });
        writeResult(context, json, state, () => `${state.schedule} is ${state.status}. ${AFTER_A_PAUSE[state.missed]}`);
      }),
    );
}

function run(parent: Command, context: CommandContext): void {
  addCommand(parent, 'run', {
    summary: 'run a schedule once now, beside its ticks',
    description:
      'It starts one saga, or sends one command, even if the schedule is paused. The next tick comes as usual.',
    examples: [`schedules run ${someSchedule(context)}`, `schedules run ${someSchedule(context)} --id sub-1`],
    changes: true,
    exits: { 0: 'the run has begun' },
  })
    .addArgument(scheduleArgument(context))
    .option('--id <id>', 'the id to run for, if the schedule runs for each id; with tenants TENANT/ID')
    .option('--key <key>', 'idempotency key, to repeat the command without a second run; default: a new one')
    .action((given: string, { id, key = randomUUID(), json }: Options, command: Command) => {
      const work = async (api: OperatorApi) => {
        const path = await pathOf(api, given, 'run');
        const begun = await api.request<ScheduleRun>({ method: 'POST', path, key, body: { id } });
        writeResult(context, json, begun, () => `The run ${begun.runId} has begun.`);
      };
      return withApi(command, context, work, { key });
    });
}

function scheduleArgument({ system }: CommandContext): Argument {
  return suggest(
    new Argument('<schedule>', 'name of the schedule, with its service if several have that name'),
    system.names.schedules,
  );
}

/** @throws UserError unless exactly one schedule has this name */
async function pathOf(api: OperatorApi, given: string, verb: string): Promise<string> {
  const all = partsIn(await fetchRoutes(api)).schedules;
  const [name, ...others] = all.filter((each) => each === given || each.endsWith(`.${given}`));
  if (name === undefined || others.length > 0) throw unknownName('schedule', given, all);
  return `/schedule-states/${name}/${verb}`;
}
