import { createProgress, showSteps } from '@tradewind/client/progress.ts';
import type { Cluster } from '@tradewind/kubernetes/kubectl.ts';
import type { OpenBreach } from '@tradewind/upkeep/ledger/acknowledgements/list.ts';
import { MAX_ACKNOWLEDGED } from '@tradewind/upkeep/ledger/breaches.ts';
import { formatBreaches } from '@tradewind/upkeep/ledger/format.ts';
import type { Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { openServers } from '../../installation/connect.ts';
import { findInstallation } from '../../installation/find.ts';
import type { Installation } from '../../installation/installation.ts';
import { runCommandInCluster } from '../../installation/job.ts';
import { formatNumber } from '../../number-format.ts';
import { unknownName } from '../../served-routes.ts';
import { formatTable } from '../../table.ts';
import { UserError, writeResult, type CommandContext } from '../../terminal.ts';
import { toListed } from './acknowledgements.ts';
import { chooseLedgerCronJob } from './running.ts';
import { byOption, reasonOption, sign, type SignatureOptions } from './signature.ts';

interface Options extends Partial<SignatureOptions> {
  all?: true;
  dryRun?: true;
  json?: true;
}

/**
 * The breaches that the user selects. Without `subjects`, that is every breach of `invariant`; without an invariant
 * too, every breach.
 */
interface Choice {
  invariant: string | undefined;
  subjects: string[];
}

/** `tradewind ledger acknowledge`: marks breaches as settled, so that they fail no check unless they change. */
export function acknowledge(parent: Command, context: CommandContext): void {
  addCommand(parent, 'acknowledge [invariant] [subjects...]', {
    summary: 'mark breaches as settled, so that checks no longer fail because of them',
    description:
      'Checks the ledger in full, and acknowledges the breaches that you name as they are now. A breach that is new or has changed fails a check again. ' +
      'A subject is the stream, key or id that a report prints before a breach.',
    examples: [
      'ledger acknowledge --all --dry-run',
      'ledger acknowledge every-saga-ends booking-7f3a --reason "cancelled by phone"',
      'ledger acknowledge log-holds-every-event --all --reason "lost in the restore of 3 May"',
    ],
    exits: { 0: 'the breaches are acknowledged, or with --dry-run listed' },
  })
    .option('--all', 'every breach of the invariant, or of all invariants if you name none')
    .addOption(reasonOption('how the breaches were settled; it is stored, so leave out personal data'))
    .addOption(byOption())
    .option('--dry-run', 'list the breaches, and acknowledge nothing')
    .action(async (invariant: string | undefined, subjects: string[], options: Options, command: Command) => {
      const { all = false, dryRun, reason, by, json } = options;
      if (all === subjects.length > 0) throw new UserError('say which breaches: an invariant and subjects, or --all');
      if (!dryRun && reason === undefined) throw new UserError('say with --reason how the breaches were settled');
      await using installation = findInstallation(command, context);
      const breaches = await findBreaches(installation, { invariant, subjects }, context);
      if (!breaches) return;
      if (dryRun || reason === undefined) return context.out(json ? toJsonLines(breaches) : formatList(breaches));
      if (breaches.length === 0) throw new UserError('there is no breach to acknowledge');
      const { acknowledge: add, findAcknowledgement } =
        await import('@tradewind/upkeep/ledger/acknowledgements/list.ts');
      const store = await installation.openAcknowledgements();
      const changed = await store.change((list) => add(list, breaches, sign({ reason, by }, context)));
      const made = toListed(findAcknowledgement(changed));
      const done = `Acknowledgement ${made.id} has ${formatBreaches(breaches.length)}. To undo it: tradewind ledger withdraw ${made.id}`;
      writeResult(context, json, made, () => `${formatList(breaches)}\n\n${done}`);
    });
}

/**
 * Returns the chosen breaches that are not acknowledged yet.
 * @returns undefined if a Job in the cluster has failed, and has said why.
 * @throws UserError
 */
async function findBreaches(
  installation: Installation,
  choice: Choice,
  context: CommandContext,
): Promise<OpenBreach[] | undefined> {
  if (installation.cluster) return findInCluster(installation.cluster, choice, context);
  const { invariant, subjects } = choice;
  const wanted = new Set(subjects);
  const choose = (breach: OpenBreach) =>
    (invariant ?? breach.invariant) === breach.invariant && (wanted.size === 0 || wanted.has(breach.subject));
  const shown = createProgress(context.screen, { keepsLast: false });
  await using servers = await openServers(installation);
  const { result, breaches } = await servers.listBreaches(choose, showSteps(shown)).finally(shown.end);
  const names = result.invariants.map(({ name }) => name);
  if (invariant !== undefined && !names.includes(invariant)) throw unknownName('invariant', invariant, names);
  if (breaches.length > MAX_ACKNOWLEDGED)
    throw new UserError(`there are more breaches than the ${formatNumber(MAX_ACKNOWLEDGED)} that can be acknowledged`);
  const found = new Set(breaches.map(({ subject }) => subject));
  const missing = subjects.find((subject) => !found.has(subject));
  if (missing !== undefined) throw new UserError(`${JSON.stringify(missing)} has no open breach of ${invariant}`);
  return breaches;
}

async function findInCluster(
  cluster: Cluster,
  { invariant, subjects }: Choice,
  context: CommandContext,
): Promise<OpenBreach[] | undefined> {
  const flags = ['--dry-run', '--json', ...(subjects.length === 0 ? ['--all'] : [])];
  const args = ['ledger', 'acknowledge', ...flags, '--', ...(invariant === undefined ? [] : [invariant]), ...subjects];
  const lines: string[] = [];
  let exitCode = 0;
  const capturing = {
    ...context,
    out: (line: string) => void (/^(\[|\]|\{"invariant")/.test(line) ? lines.push(line) : context.err(line)),
    exit: (code: number) => context.exit((exitCode = code)),
  };
  await runCommandInCluster(cluster, { cronJob: await chooseLedgerCronJob(context), args }, capturing);
  return exitCode === 0 ? (JSON.parse(lines.join('')) as OpenBreach[]) : undefined;
}

/** Formats a JSON array with one line for each breach, since there may be thousands. */
function toJsonLines(breaches: OpenBreach[]): string {
  return `[\n${breaches.map((each) => JSON.stringify(each)).join(',\n')}\n]`;
}

function formatList(breaches: OpenBreach[]): string {
  const rows = breaches.map(({ invariant, subject, detail }) => [invariant, subject, detail]);
  return rows.length === 0 ? 'There is no open breach.' : formatTable(['INVARIANT', 'SUBJECT', 'BREACH'], rows);
}
