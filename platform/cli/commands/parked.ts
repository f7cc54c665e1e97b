import { partsIn } from '@tradewind/console/system-parts.ts';
import { describePrincipal } from '@tradewind/messages/principal.ts';
import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import { Argument, Option, type Command } from 'commander';
import { apiPath, withApi, type OperatorApi } from '../api.ts';
import { addCommandGroup, addCommand } from '../command-help.ts';
import { suggest } from '../completion/suggest.ts';
import { formatCount, formatNumber } from '../number-format.ts';
import { fetchRoutes, unknownName } from '../served-routes.ts';
import { formatFields as entries, formatTable } from '../table.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';
import { wholeNumberParser } from '../whole-number.ts';

const MAX_RECORDS = 1_000;

interface ParkedRecord {
  id: string;
  key: string;
  topic: string;
  partition: number;
  offset: number;
  state: string;
  code: string;
  reason: string;
  attempts: number;
  firstAt: string;
  lastAt: string;
  takenAt: string;
  dropped?: { by: string; reason: string; at: string };
  envelope: { type: string };
}
interface ParkedRecords {
  group: string;
  records: ParkedRecord[];
  complete: boolean;
}

/** `tradewind parked`: lists, redrives and drops the log records that a consumer could not handle. */
export function parked(program: Command, context: CommandContext): void {
  const { group, noun } = wordsOf(context);
  const parent = addCommandGroup(program, 'parked', {
    summary: 'records of the log that a service cannot handle: read them, have them handled again, or drop them',
    description: `Records of the log that a consumer group cannot handle are parked, together with the later records of the same ${noun}. They wait in order until redriven, while all other records go on.`,
    examples: [
      'parked list',
      `parked show ${group} 17`,
      `parked redrive ${group} 7f3a`,
      `parked drop ${group} 17 --reason "sent by hand"`,
    ],
  });
  for (const add of [list, show, redrive, drop]) add(parent, context);
}

/** Returns words for the help texts: one of the system's consumer groups, and its name for a record's key. */
function wordsOf({ system }: CommandContext): { group: string; noun: string } {
  return { group: system.names.groups.at(-1) ?? 'GROUP', noun: system.keyName ?? 'key' };
}

const groupName = ({ system }: CommandContext) =>
  suggest(new Argument('<group>', 'consumer group of the log'), system.names.groups);

/**
 * Returns all groups that park records, or the one that is named.
 * @throws UserError if the platform has no such group.
 */
async function fetchGroups(api: OperatorApi, only: string | undefined): Promise<string[]> {
  const { groups } = partsIn(await fetchRoutes(api));
  if (only === undefined) return groups;
  if (!groups.includes(only)) throw unknownName('consumer group', only, groups);
  return [only];
}

function list(parent: Command, context: CommandContext): void {
  const { group, noun } = wordsOf(context);
  addCommand(parent, 'list', {
    summary: 'list parked records, oldest first, of all groups or of one',
    examples: ['parked list', `parked list --group ${group} --key 7f3a --json`, 'parked list --dropped'],
    exits: { 0: 'the list was printed, even if it is empty' },
  })
    .addOption(
      suggest(
        new Option('--group <name>', 'list only the records of this consumer group'),
        context.system.names.groups,
      ),
    )
    .option('--key <key>', `list only the records of this ${noun}`)
    .option('--dropped', 'list the dropped records instead')
    .addOption(
      new Option('--limit <n>', 'maximum number of records for each group')
        .argParser(wholeNumberParser(1, MAX_RECORDS))
        .default(100),
    )
    .action(
      (
        {
          group: only,
          key,
          dropped,
          limit,
          json,
        }: { group?: string; key?: string; dropped?: true; limit: number; json?: true },
        command: Command,
      ) =>
        withApi(command, context, async (api) => {
          const query = new URLSearchParams({
            state: dropped ? 'dropped' : 'parked',
            limit: String(limit),
            ...(key !== undefined && { key }),
          });
          const lists = await Promise.all(
            (await fetchGroups(api, only)).map((name) =>
              api.request<ParkedRecords>({ method: 'GET', path: `/parked/${name}?${query}` }),
            ),
          );
          const records = lists.flatMap((each) => each.records.map((record) => ({ group: each.group, ...record })));
          writeResult(context, json, records, () =>
            records.length === 0
              ? `There is no ${dropped ? 'dropped' : 'parked'} record.`
              : formatTable(
                  ['GROUP', 'ID', 'SINCE', 'ATTEMPTS', noun.toUpperCase(), 'TYPE', 'WHY'],
                  records.map((each) => [
                    each.group,
                    each.id,
                    each.firstAt,
                    formatNumber(each.attempts),
                    each.key,
                    each.envelope.type,
                    formatReason(each),
                  ]),
                ) + (lists.every(({ complete }) => complete) ? '' : '\nThere may be more than these.'),
          );
        }),
    );
}

function show(parent: Command, context: CommandContext): void {
  const { group, noun } = wordsOf(context);
  addCommand(parent, 'show', {
    summary: 'show a parked or dropped record with its event, and why it is there',
    examples: [`parked show ${group} 17`],
    exits: { 0: 'shown' },
  })
    .addArgument(groupName(context))
    .argument('<id>', 'id of the record, as `list` shows it')
    .action((name: string, id: string, { json }: { json?: true }, command: Command) =>
      withApi(command, context, async (api) => {
        await fetchGroups(api, name);
        const record = await api.request<ParkedRecord>({ method: 'GET', path: apiPath`/parked/${name}/${id}` });
        writeResult(context, json, { group: name, ...record }, () => {
          const {
            key,
            topic,
            partition,
            offset,
            state,
            code,
            attempts,
            firstAt,
            lastAt,
            takenAt,
            reason,
            dropped,
            envelope,
          } = record;
          const told = entries({
            group: name,
            id,
            [noun]: key,
            place: `${topic}/${partition}@${offset}`,
            taken: takenAt,
            state,
            code,
            attempts: formatNumber(attempts),
            'first tried': firstAt,
            'last tried': lastAt,
            ...(dropped && { dropped: `${dropped.at} by ${describePrincipal(dropped.by)}: ${dropped.reason}` }),
          });
          return `${told}\n\n${reason}\n\n${JSON.stringify(envelope, null, 2)}`.replaceAll(/[^\n]+/g, escapeControls);
        });
      }),
    );
}

function redrive(parent: Command, context: CommandContext): void {
  const { group, noun } = wordsOf(context);
  addCommand(parent, 'redrive', {
    summary: `have the parked records of one ${noun}, or of all, handled again in their order`,
    description:
      'Asks the running service to handle parked records again, in their order. A record that fails again stays parked with its new reason, and so do the records behind it.',
    examples: [`parked redrive ${group} 7f3a`, `parked redrive ${group} --all`],
    changes: true,
    exits: { 0: 'the redrive was requested; records that fail again return to the list' },
  })
    .addArgument(groupName(context))
    .argument(`[${noun}]`, 'key of the records, as `list` shows it')
    .option('--all', `redrive the records of every ${noun}`)
    .action((name: string, key: string | undefined, { all, json }: { all?: true; json?: true }, command: Command) => {
      if ((key === undefined) !== (all === true))
        throw new UserError(`say which records: ${/^[aeiou]/.test(noun) ? 'an' : 'a'} ${noun}, or --all`);
      return withApi(command, context, async (api) => {
        await fetchGroups(api, name);
        const asked = await api.request<{ records: number }>({
          method: 'POST',
          path: `/parked/${name}/redrive`,
          body: all ? {} : { key },
        });
        writeResult(
          context,
          json,
          asked,
          () =>
            `${formatCount(asked.records, 'record')} to be handled again${asked.records === 0 && !all ? `: write the ${noun} as \`parked list\` shows it` : ''}`,
        );
      });
    });
}

function drop(parent: Command, context: CommandContext): void {
  const { group } = wordsOf(context);
  addCommand(parent, 'drop', {
    summary: 'give up one parked record permanently; it is kept as evidence',
    description:
      'Gives up one parked record permanently: it is never handled. The record stays, with who dropped it and why. Records behind it wait until you redrive them.',
    examples: [`parked drop ${group} 17 --reason "sent by hand"`],
    exits: { 0: 'dropped' },
    changes: true,
  })
    .addArgument(groupName(context))
    .argument('<id>', 'id of the record, as `list` shows it')
    .requiredOption('--reason <text>', 'why the record is dropped; it is stored with the record')
    .action((name: string, id: string, { reason, json }: { reason: string; json?: true }, command: Command) =>
      withApi(command, context, async (api) => {
        await fetchGroups(api, name);
        const record = await api.request<ParkedRecord>({
          method: 'POST',
          path: apiPath`/parked/${name}/${id}/drop`,
          body: { reason },
        });
        writeResult(
          context,
          json,
          { group: name, ...record },
          () => `${record.envelope.type} of ${escapeControls(record.key)} is dropped.`,
        );
      }),
    );
}

function formatReason({ code, reason, dropped }: ParkedRecord): string {
  if (dropped) return `dropped by ${describePrincipal(dropped.by)}: ${dropped.reason}`;
  return code === 'waits-behind'
    ? 'waits behind an earlier one'
    : `${code}: ${(reason.split('\n')[0] ?? '').replace(/^\w+: /, '')}`;
}
