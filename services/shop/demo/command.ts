import { once } from 'node:events';
import {
  addCommand,
  Option,
  wholeNumberParser,
  writeResult,
  type Command,
  type CommandContext,
} from '@tradewind/cli/index.ts';
import { portOption, withOverrides } from '@tradewind/cli/commands/start.ts';

interface Options {
  orders?: number;
  seed?: number;
  port?: number;
  once?: true;
  json?: true;
  data?: string;
  topology?: string;
  context?: string;
  namespace?: string;
}

/** `tradewind demo`: plays the demo's orders, as `make demo` does. */
export function demo(program: Command, context: CommandContext): void {
  addCommand(program, 'demo', {
    summary: 'play orders through a whole platform and check the ledger',
    description:
      'Starts a platform, registers 1,000 products and 500 customers, plays orders, and prints what became of them and what the ledger says. ' +
      'The console stays up until Ctrl-C.',
    examples: [
      'demo',
      'demo --once --orders 200',
      'demo --topology compose --once',
      'demo --once --json | jq .verdict.holds',
    ],
    exits: {
      0: 'the ledger holds',
      1: 'an invariant is broken, or an order did not end',
      130: 'it was told to stop before the end',
    },
  })
    .addOption(
      new Option('--orders <n>', 'how many (default: $ORDERS, or 2000)').argParser(wholeNumberParser(1, 10_000_000)),
    )
    .addOption(
      new Option('--seed <n>', 'of what happens (default: $SEED, or 1)').argParser(wholeNumberParser(0, 2 ** 31)),
    )
    .addOption(portOption())
    .option('--once', 'end with the report (default: $ONCE)')
    .action(async (_: object, command: Command) => {
      const given = command.optsWithGlobals<Options>();
      const told = once(context.interrupted(), 'abort');
      // These modules are slow to load, so they are imported lazily to keep `--help` fast.
      const [{ runDemo }, { formatReport }] = await Promise.all([import('./run.ts'), import('./report.ts')]);
      context.exit(
        await runDemo(environment(context.env, given), {
          say: given.json ? context.err : context.out,
          screen: context.screen,
          stopRequested: told,
          onReport: (run) =>
            writeResult(
              context,
              given.json,
              { ...run, outcomes: { ...run.outcomes, byKind: Object.fromEntries(run.outcomes.byKind) } },
              () => `\n${formatReport(run)}`,
            ),
        }),
      );
    });
}

function environment(
  env: NodeJS.ProcessEnv,
  { orders, seed, port, once, data, topology, context, namespace }: Options,
): NodeJS.ProcessEnv {
  return withOverrides(env, {
    ORDERS: orders,
    SEED: seed,
    PORT: port,
    ONCE: once && '1',
    DATA: data,
    TOPOLOGY: topology,
    CONTEXT: context,
    NAMESPACE: namespace,
  });
}
