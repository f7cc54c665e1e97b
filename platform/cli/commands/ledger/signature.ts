import { operatorName } from '@tradewind/run/os/operator-name.ts';
import type { Signature } from '@tradewind/upkeep/ledger/acknowledgements/list.ts';
import { InvalidArgumentError, Option } from 'commander';
import { UserError, type CommandContext } from '../../terminal.ts';

const MAX_REASON = 1_000;
const MAX_NAME = 200;

export interface SignatureOptions {
  reason: string;
  by?: string | undefined;
}

export function reasonOption(help: string): Option {
  return new Option('--reason <text>', help).argParser(visibleText(MAX_REASON));
}

export function byOption(): Option {
  return new Option('--by <name>', 'who says so (default: $TRADEWIND_OPERATOR, or your login)').argParser(
    visibleText(MAX_NAME),
  );
}

export function sign({ reason, by }: SignatureOptions, { env }: CommandContext): Signature {
  const name = by ?? operatorName(env);
  if (name === undefined) throw new UserError('this user has no name: say who you are with --by');
  return { by: name, at: new Date().toISOString(), reason };
}

function visibleText(most: number): (text: string) => string {
  return (text) => {
    if (text.length > most || !/[\p{L}\p{N}]/u.test(text))
      throw new InvalidArgumentError(`Write some words, of at most ${most.toLocaleString('en')} characters.`);
    return text.trim();
  };
}
