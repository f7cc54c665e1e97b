import { describeReport } from '@tradewind/core/commands/dead-letters/describe.ts';
import { tasksErrors, type DeadLetter, type Sift, type Tasks } from '@tradewind/tasks/port.ts';
import { outlineOf } from '@tradewind/tasks/sift.ts';
import { Argument, Option, type Command } from 'commander';
import { addCommandGroup, addCommand } from '../command-help.ts';
import { suggest } from '../completion/suggest.ts';
import { withBrokers } from '../installation/connect.ts';
import { formatNumber } from '../number-format.ts';
import { formatFields as entries, formatTable } from '../table.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';
import { wholeNumberParser } from '../whole-number.ts';
import { archive, archived, withReports } from './dead-letter-archive.ts';

type QueuedDeadLetter = DeadLetter & { queue: string };

/** The most dead letters of a queue that are searched for one id. */
const MAX_DEAD_LETTERS = 100_000;

/** `tradewind dead-letters`: lists, shows, redrives and archives tasks that failed permanently. */
export function deadLetters(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'dead-letters', {
    summary: 'tasks that failed permanently: read them, put them back, or archive them',
    examples: [
      'dead-letters list',
      `dead-letters show ${someQueue(context)} 17`,
      `dead-letters redrive ${someQueue(context)} --all`,
      `dead-letters archive ${someQueue(context)} 17 --reason "sent by hand"`,
    ],
  });
  for (const add of [list, show, redrive, archive, archived]) add(parent, context);
}

const someQueue = ({ system }: CommandContext) => system.names.queues[0] ?? 'QUEUE';
const queueName = ({ system }: CommandContext) =>
  suggest(new Argument('<queue>', 'name of the queue'), system.names.queues);

function list(parent: Command, context: CommandContext): void {
  addCommand(parent, 'list', {
    summary: 'list dead letters, oldest first, of all queues or of one',
    examples: ['dead-letters list', `dead-letters list --queue ${someQueue(context)} --json`],
    exits: { 0: 'the list was printed, even if it is empty' },
  })
    .addOption(
      suggest(new Option('--queue <name>', 'list only the dead letters of this queue'), context.system.names.queues),
    )
    .addOption(
      new Option('--limit <n>', 'maximum number of dead letters for each queue')
        .argParser(wholeNumberParser(1, MAX_DEAD_LETTERS))
        .default(100),
    )
    .action(({ queue, limit, json }: { queue?: string; limit: number; json?: true }, command: Command) =>
      withBrokers(command, context, async ({ tasks }) => {
        const sift = json ? undefined : outlineOf;
        const found = await (queue === undefined
          ? readAllDeadLetters(tasks, limit, sift)
          : readDeadLetters(tasks, queue, limit, sift));
        const letters = await withReports(found, command, context);
        const notes = letters.map(describeReport);
        const { keyName = 'correlation' } = context.system;
        writeResult(context, json, letters, () =>
          letters.length === 0
            ? 'There is no dead letter.'
            : formatTable(
                [
                  'QUEUE',
                  'ID',
                  'DIED',
                  'ATTEMPTS',
                  keyName.toUpperCase(),
                  'TYPE',
                  'REASON',
                  ...(notes.some(Boolean) ? ['SINCE THEN'] : []),
                ],
                letters.map((each, at) => [
                  each.queue,
                  each.id,
                  time(each),
                  formatNumber(each.attempts),
                  each.envelope.correlationid,
                  each.envelope.type,
                  each.reason,
                  ...(notes.some(Boolean) ? [notes[at] ?? ''] : []),
                ]),
              ),
        );
      }),
    );
}

function show(parent: Command, context: CommandContext): void {
  addCommand(parent, 'show', {
    summary: 'show a dead letter with its message',
    examples: [`dead-letters show ${someQueue(context)} 17`],
    exits: { 0: 'shown' },
  })
    .addArgument(queueName(context))
    .argument('<id>', 'id of the dead letter, as `list` shows it')
    .action((queue: string, id: string, { json }: { json?: true }, command: Command) =>
      withBrokers(command, context, async ({ tasks }) => {
        const found = await readDeadLetters(tasks, queue, MAX_DEAD_LETTERS, (each) => (each.id === id ? each : 'skip'));
        const [letter] = await withReports(found, command, context);
        if (!letter) throw new UserError(`there is no dead letter ${id} in ${queue}`);
        writeResult(context, json, letter, () => {
          const { reason, attempts, exchange, routingKey, envelope } = letter;
          const told = entries({
            queue,
            id,
            died: time(letter),
            attempts: formatNumber(attempts),
            reason,
            'since then': describeReport(letter),
            exchange,
            'routing key': routingKey,
          });
          return `${told}\n\n${JSON.stringify(envelope, null, 2)}`;
        });
      }),
    );
}

function redrive(parent: Command, context: CommandContext): void {
  addCommand(parent, 'redrive', {
    summary: 'put dead letters back at the end of their queue, and count their attempts from zero again',
    examples: [`dead-letters redrive ${someQueue(context)} 17 18`, `dead-letters redrive ${someQueue(context)} --all`],
    exits: { 0: 'put back', 1: 'some of those ids are not dead letters of this queue; the others were put back' },
  })
    .addArgument(queueName(context))
    .argument('[ids...]', 'ids of the dead letters, as `list` shows them')
    .option('--all', 'put back every dead letter of the queue')
    .action((queue: string, ids: string[], { all, json }: { all?: true; json?: true }, command: Command) => {
      if (all ? ids.length > 0 : ids.length === 0) throw new UserError('say which dead letters: ids, or --all');
      return withBrokers(command, context, async ({ tasks }) => {
        const wanted = [...new Set(ids)];
        const redriven = await tasks.redrive(queue, all ? undefined : wanted);
        if (!all && redriven < wanted.length) context.exit(1);
        writeResult(
          context,
          json,
          { queue, redriven, ...(!all && { asked: wanted.length }) },
          () => `${formatNumber(redriven)}${all ? '' : ` of ${formatNumber(wanted.length)}`} put back into ${queue}`,
        );
      });
    });
}

/**
 * Reads the dead letters of every queue, even one that seems empty, since depths may be seconds old. Queues that are
 * exclusive to one client cannot be read.
 */
async function readAllDeadLetters(tasks: Tasks, limit: number, sift?: Sift): Promise<QueuedDeadLetter[]> {
  const letters = (await tasks.depths()).map(({ queue }) =>
    readDeadLetters(tasks, queue, limit, sift).catch((error: unknown) => {
      if (tasksErrors.is(error, 'queue-unknown')) return [];
      throw error;
    }),
  );
  return (await Promise.all(letters)).flat();
}

async function readDeadLetters(tasks: Tasks, queue: string, limit: number, sift?: Sift): Promise<QueuedDeadLetter[]> {
  return (await tasks.deadLetters(queue, limit, sift)).map((letter) => ({ queue, ...letter }));
}

function time({ at }: DeadLetter): string {
  return new Date(at).toISOString();
}
