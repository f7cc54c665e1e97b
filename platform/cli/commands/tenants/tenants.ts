import { operatorName } from '@tradewind/run/os/operator-name.ts';
import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command-help.ts';
import { formatTable } from '../../table.ts';
import {
  firstLine,
  INTERRUPTED,
  UNCERTAIN,
  UncertainOutcome,
  UserError,
  writeResult,
  type CommandContext,
} from '../../terminal.ts';
import { exportCommand } from './export.ts';
import { describeCopies, formatDeletion } from './format.ts';
import { checkTenant, workOnTenants } from './work.ts';

interface Options {
  json?: true;
  dryRun?: true;
  confirm?: string;
  abandonSagas?: true;
}

const loadStanding = () => import('@tradewind/run/running-system/tenants/standing.ts');
const loadNames = () => import('@tradewind/run/running-system/tenants/known-names.ts');
const askerOf = ({ env }: CommandContext) => operatorName(env) ?? 'cli';

/** `tradewind tenants`: exports, suspends and deletes a tenant. */
export function tenants(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'tenants', {
    summary: 'export, suspend or delete a tenant',
    examples: [
      'tenants suspend north',
      'tenants export north --output ~/north.ndjson',
      'tenants delete north --dry-run',
    ],
  });
  parent.hook('preAction', (_, { args: [tenant] }) => (tenant === undefined ? undefined : checkTenant(tenant)));
  for (const add of [list, exportCommand, suspend, resume, remove]) add(parent, context);
}

function list(parent: Command, context: CommandContext): void {
  addCommand(parent, 'list', {
    summary: 'list the tenants that are suspended or deleted',
    examples: ['tenants list'],
    exits: { 0: 'the list was printed' },
  }).action(async ({ json }: Options, command: Command) =>
    workOnTenants(command, context, {
      run: (await loadStanding()).listStandings,
      print(all) {
        const rows = all.map(({ tenant, state, at, by, pendingIn }) => [tenant, state, at, by, pendingIn.join(', ')]);
        writeResult(context, json, all, () =>
          all.length > 0
            ? formatTable(['TENANT', 'STATE', 'SINCE', 'BY', 'NOT YET IN'], rows)
            : 'No tenant is suspended or deleted.',
        );
      },
    }),
  );
}

function suspend(parent: Command, context: CommandContext): void {
  addCommand(parent, 'suspend', {
    summary: "refuse the requests of a tenant's users",
    description:
      "Refuses the requests of a tenant's users until `tenants resume`. Its sagas, schedules, webhooks and sources go on, and operators of the platform still reach it.",
    examples: ['tenants suspend north'],
    exits: { 0: 'the tenant is suspended', 2: 'it was refused or failed; it is safe to run it again' },
  })
    .argument('<tenant>', 'the id of the tenant')
    .action((tenant: string, { json }: Options, command: Command) =>
      workOnTenants(command, context, {
        async run(site) {
          await (await loadStanding()).suspendTenant(site, tenant, askerOf(context));
          return (await loadNames()).doubtTenant(site, tenant);
        },
        print(warning) {
          writeResult(
            context,
            json,
            { tenant, state: 'suspended', warning },
            () => `The tenant ${tenant} is suspended. Its sagas, schedules, webhooks and sources go on.`,
          );
          if (warning)
            context.err(
              `Warning: ${warning}\nTo take the suspension back, run \`tradewind tenants resume ${tenant}\`.`,
            );
        },
      }),
    );
}

function resume(parent: Command, context: CommandContext): void {
  addCommand(parent, 'resume', {
    summary: 'serve a suspended tenant again',
    examples: ['tenants resume north'],
    exits: { 0: 'the tenant is served', 2: 'it was refused or failed; it is safe to run it again' },
  })
    .argument('<tenant>', 'the id of the tenant')
    .action((tenant: string, { json }: Options, command: Command) =>
      workOnTenants(command, context, {
        async run(site) {
          const wasSuspended = await (await loadStanding()).resumeTenant(site, tenant);
          return {
            wasSuspended,
            warning: wasSuspended ? undefined : await (await loadNames()).doubtTenant(site, tenant),
          };
        },
        print({ wasSuspended, warning }) {
          writeResult(
            context,
            json,
            { tenant, state: 'served', wasSuspended, warning },
            () => `The tenant ${tenant} ${wasSuspended ? 'is served again' : 'was not suspended'}.`,
          );
          if (warning) context.err(`Warning: ${warning}`);
        },
      }),
    );
}

function remove(parent: Command, context: CommandContext): void {
  addCommand(parent, 'delete', {
    summary: 'delete all data of a suspended tenant, and refuse its name for good',
    description:
      'Deletes all data of a suspended tenant while the others are served, refuses its name for good, and says which copies remain.',
    examples: ['tenants delete north --dry-run', 'tenants delete north --confirm north'],
    exits: {
      0: 'the tenant is deleted; with --dry-run, it can be',
      1: "rows of it may be left in the system's own databases; with --dry-run: the deletion would be refused, and the report says why",
      [UNCERTAIN]: 'it failed midway; run it again, and it goes on',
      [INTERRUPTED]: 'Ctrl-C ended it; run it again, and it goes on',
    },
  })
    .argument('<tenant>', 'the id of the tenant')
    .option('--dry-run', 'say what would be deleted and what would stay, and change nothing')
    .option('--confirm <tenant>', 'the same id again: a deletion cannot be undone')
    .option('--abandon-sagas', 'delete open sagas as they are, without undoing their steps')
    .action(async (tenant: string, { json, dryRun, confirm, abandonSagas }: Options, command: Command) => {
      if (!dryRun && confirm !== tenant)
        throw new UserError(
          `a deletion cannot be undone: see what it does with --dry-run, then repeat the tenant's id as --confirm`,
        );
      const { deleteTenant } = await import('@tradewind/run/running-system/tenants/delete.ts');
      context.mustFinish?.();
      let hasBegun = false;
      const request = { tenant, by: askerOf(context), dryRun, abandonSagas, onBegin: () => (hasBegun = true) };
      await workOnTenants(command, context, {
        isExclusive: !dryRun,
        run: (site) => deleteTenant(site, request),
        print(report, system) {
          const copies = describeCopies(report, system);
          writeResult(context, json, { ...report, copies }, () => formatDeletion(report, copies));
          if ((dryRun ? report.obstacles : report.left).length > 0) context.exit(1);
        },
      }).catch((error: unknown) => {
        throw hasBegun
          ? new UncertainOutcome(`the deletion is not finished: ${firstLine(error)}; run it again, and it goes on`)
          : error;
      });
    });
}
