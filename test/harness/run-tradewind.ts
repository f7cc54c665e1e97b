import { runProgram } from '@tradewind/cli/program.ts';
import type { Terminal } from '@tradewind/cli/terminal.ts';
import { shopEdition } from '@tradewind/shop/edition.ts';

export interface CommandResult {
  code: number;
  out: string;
  err: string;
  /** The progress output that the command showed. */ shown: string;
}

/** Runs the command line in this process, on the platform of `folder`, as on a terminal without colours. */
export async function runTradewind(
  folder: string,
  args: string[],
  more: Partial<Terminal> = {},
): Promise<CommandResult> {
  const out: string[] = [];
  const err: string[] = [];
  let shown = '';
  const { signal } = new AbortController();
  const code = await runProgram(shopEdition, args, {
    env: { DATA: folder, TRADEWIND_OPERATOR: 'olga' },
    out: (text) => void out.push(text),
    err: (text) => void err.push(text),
    screen: {
      write(text) {
        shown += text;
      },
    },
    colour: false,
    interrupted: () => signal,
    ...more,
  });
  return { code, out: out.join('\n'), err: err.join('\n'), shown };
}

export { shopEdition };
