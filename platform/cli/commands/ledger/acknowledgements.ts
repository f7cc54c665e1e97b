import type { Acknowledgement } from '@tradewind/upkeep/ledger/acknowledgements/list.ts';
import { Argument, type Command } from 'commander';
import { addCommand } from '../../command-help.ts';
import { findInstallation } from '../../installation/find.ts';
import { formatNumber } from '../../number-format.ts';
import { formatFields } from '../../table.ts';
import { writeResult, type CommandContext } from '../../terminal.ts';
import { wholeNumberParser } from '../../whole-number.ts';
import { byOption, reasonOption, sign, type SignatureOptions } from './signature.ts';

type Listed = Omit<Acknowledgement, 'digests'>;

/** `tradewind ledger acknowledgements`: lists who has acknowledged what, when and why. */
export function acknowledgements(parent: Command, context: CommandContext): void {
  addCommand(parent, 'acknowledgements', {
    summary: 'list who has acknowledged which breaches, when and why',
    examples: ['ledger acknowledgements', 'ledger acknowledgements --json'],
    exits: { 0: 'the list was printed, even if it is empty' },
  }).action(async ({ json }: { json?: true }, command: Command) => {
    await using installation = findInstallation(command, context);
    const store = await installation.openAcknowledgements();
    const list = (await store.read()).map(toListed);
    writeResult(context, json, list, () => list.map(format).join('\n\n') || 'No breach is acknowledged.');
  });
}

/** `tradewind ledger withdraw`: lets the breaches of an acknowledgement fail checks again. */
export function withdraw(parent: Command, context: CommandContext): void {
  addCommand(parent, 'withdraw', {
    summary: 'withdraw an acknowledgement, so that its breaches fail checks again; it stays listed',
    examples: ['ledger withdraw 2 --reason "the refund never arrived"'],
    exits: { 0: 'withdrawn' },
  })
    .addArgument(
      new Argument('<id>', 'id of the acknowledgement, as `acknowledgements` shows it').argParser(
        wholeNumberParser(1, 1e9),
      ),
    )
    .addOption(reasonOption('why it no longer holds').makeOptionMandatory())
    .addOption(byOption())
    .action(async (id: number, options: SignatureOptions & { json?: true }, command: Command) => {
      await using installation = findInstallation(command, context);
      const store = await installation.openAcknowledgements();
      const { withdraw: remove, findAcknowledgement } =
        await import('@tradewind/upkeep/ledger/acknowledgements/list.ts');
      const list = await store.change((before) => remove(before, id, sign(options, context)));
      const withdrawn = toListed(findAcknowledgement(list, id));
      writeResult(context, options.json, withdrawn, () => `Acknowledgement ${id} is withdrawn.`);
    });
}

export function toListed({ id, by, at, reason, invariants, subjects, withdrawn }: Acknowledgement): Listed {
  return { id, by, at, reason, invariants, subjects, ...(withdrawn && { withdrawn }) };
}

function format({ id, by, at, reason, invariants, subjects, withdrawn }: Listed): string {
  const counts = Object.entries(invariants).map(([name, count]) => `${formatNumber(count)} of ${name}`);
  return formatFields({
    id: String(id),
    acknowledged: `${at} by ${by}: ${reason}`,
    breaches: counts.join(', '),
    'first subjects': subjects.join(', '),
    withdrawn: withdrawn && `${withdrawn.at} by ${withdrawn.by}: ${withdrawn.reason}`,
  });
}
