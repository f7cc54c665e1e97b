import { escapeControls } from '@tradewind/run/loader/escape-controls.ts';
import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../command-help.ts';
import { unknownName } from '../served-routes.ts';
import { requireSystemFile } from '../system-file.ts';
import { writeResult, type CommandContext } from '../terminal.ts';

/** `tradewind programs`: describes and checks the program of a remote service. */
export function programs(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'programs', {
    summary: 'services in other languages: print what their programs must serve, or check them',
    examples: ['programs openapi routing', 'programs check routing'],
  });
  addCommand(parent, 'openapi <service> [file]', {
    summary: 'print the OpenAPI document of what the program of a remote service must serve',
    examples: ['programs openapi routing > routing/openapi.json'],
    exits: { 0: 'printed' },
  }).action(async (name: string, file: string | undefined) => {
    const { system, service } = await loadRemote(name, file);
    const { programApiOf } = await import('@tradewind/core/systems/documents/program-api.ts');
    context.out(JSON.stringify(programApiOf(service, system.version ?? 'unversioned'), null, 2));
  });
  addCommand(parent, 'check <service> [file]', {
    summary: 'say which rule of the protocol the program of a remote service breaks',
    description:
      "Starts the program of a remote service, and plays the workload's commands at it: with repeats, copies at the same time, and undos. " +
      'The commands have their real effects, so give the program a test database.',
    examples: ['programs check routing', 'programs check routing --url http://127.0.0.1:5000'],
    exits: { 0: 'no rule is broken', 1: 'a rule is broken' },
  })
    .option('--url <addresses>', 'check a program that runs already; its secret must be in SERVICE_PROGRAM_SECRET')
    .option('--verbose', 'show what the program prints')
    .action(async (name: string, file: string | undefined, options: { url?: string; verbose?: true; json?: true }) => {
      const { system, service } = await loadRemote(name, file);
      const { checkProgram } = await import('@tradewind/run/programs/check/check.ts');
      const { formatReport } = await import('@tradewind/run/programs/check/rules.ts');
      const write = (output: Buffer) => options.verbose && context.err(output.toString().trimEnd());
      const report = await checkProgram(system, service, {
        url: options.url,
        env: context.env,
        say: context.err,
        write,
      });
      writeResult(context, options.json, report, () => formatReport(report).replaceAll(/[^\n]+/g, escapeControls));
      if (!report.holds) context.exit(1);
    });
}

/** @throws UserError if the system has no such remote service. */
async function loadRemote(name: string, file: string | undefined) {
  const { loadSystemFile } = await import('@tradewind/run/loader/load-system.ts');
  const system = await loadSystemFile(requireSystemFile(file));
  const remotes = system.services.flatMap((each) => (each.remote ? [{ ...each, remote: each.remote }] : []));
  const service = remotes.find((each) => each.name === name);
  if (!service)
    throw unknownName(
      'remote service',
      name,
      remotes.map((each) => each.name),
    );
  return { system, service };
}
