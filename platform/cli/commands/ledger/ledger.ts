import type { Command } from 'commander';
import { addCommandGroup } from '../../command-help.ts';
import type { CommandContext } from '../../terminal.ts';
import { acknowledge } from './acknowledge.ts';
import { acknowledgements, withdraw } from './acknowledgements.ts';
import { check } from './check.ts';

/** `tradewind ledger`: checks the invariants of a running system, and keeps the list of breaches that are settled. */
export function ledger(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'ledger', {
    summary: "check the platform's books",
    examples: ['ledger check --wait 60s', 'ledger acknowledge --all --dry-run', 'ledger acknowledgements'],
  });
  for (const add of [check, acknowledge, acknowledgements, withdraw]) add(parent, context);
}
