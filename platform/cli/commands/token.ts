import type { TokenSubject } from '@tradewind/chassis/jose/issuer.ts';
import { operatorName } from '@tradewind/run/os/operator-name.ts';
import { Option, type Command } from 'commander';
import { addCommand, rolesOption, tenantOption } from '../command-help.ts';
import { parseDuration } from '../duration.ts';
import { findInstallation } from '../installation/find.ts';
import { UserError, writeResult, type CommandContext } from '../terminal.ts';

interface Options {
  customer?: string;
  roles?: string[];
  tenant?: string;
  role?: 'operator' | 'listener';
  name: string;
  ttl: number;
  json?: true;
}

/** `tradewind token`: prints a bearer token that the platform accepts. */
export function token(program: Command, context: CommandContext): void {
  addCommand(program, 'token', {
    summary: 'print a bearer token',
    description: "Prints a token signed by the platform's own issuer, and nothing else.",
    examples: [
      'token --customer c-17',
      'token --customer olga --roles organiser --tenant acme',
      'token --role operator --name olga --ttl 8h',
      'token --role listener --name billing --ttl 24h',
      'token --role operator --json | jq -r .token',
    ],
    exits: { 0: 'printed' },
  })
    .option('--customer <id>', 'issue the token for this customer, who can reach only their own data')
    .addOption(rolesOption().conflicts('role'))
    .addOption(tenantOption('issue the token for this tenant'))
    .addOption(
      new Option(
        '--role <role>',
        'issue the token for an operator, who sees everything, or a listener, which only reads the log',
      )
        .choices(['operator', 'listener'])
        .conflicts('customer'),
    )
    .addOption(
      new Option(
        '--name <name>',
        'id of the operator or listener, as events name them; each has its own rate limits and idempotency keys. Without it, events name you',
      )
        .default('cli')
        .conflicts('customer'),
    )
    .addOption(
      new Option('--ttl <duration>', 'how long the token is valid').argParser(parseDuration).default(3_600_000, '1h'),
    )
    .action(async ({ ttl, json, tenant, ...bearer }: Options, command: Command) => {
      await using installation = findInstallation(command, context);
      const issuer = await installation.openIssuer();
      const actor = command.getOptionValueSource('name') === 'default' ? operatorName(context.env) : undefined;
      const issued = await issuer.issue({ ...subjectOf(bearer, actor), tenant }, ttl);
      writeResult(context, json, { token: issued }, () => issued);
    });
}

function subjectOf(
  { customer, roles, role, name }: Pick<Options, 'customer' | 'roles' | 'role' | 'name'>,
  actor?: string,
): TokenSubject {
  if (customer !== undefined) return { customer, roles };
  if (name === '') throw new UserError('--name must not be empty');
  if (role === 'operator') return { operator: name, actor };
  if (role === 'listener') return { listener: name };
  throw new UserError('say for whom: --customer ID or --role operator, or --role listener');
}
