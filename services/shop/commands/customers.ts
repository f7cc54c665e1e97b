import { randomUUID } from 'node:crypto';
import { subjectToId } from '@tradewind/chassis/auth/subject.ts';
import {
  addCommand,
  addCommandGroup,
  apiPath,
  formatFields,
  idempotencyKeyOption,
  Option,
  withApi,
  writeResult,
  type Command,
  type CommandContext,
} from '@tradewind/cli/index.ts';
import type { Money } from '@tradewind/messages/money.ts';
import { readableId } from '@tradewind/messages/readable-id.ts';
import { formatGroupedMoney } from '@tradewind/contracts/shown-money.ts';
import { parseAmount, parseCurrency, currencyOption } from './amount.ts';
import { platformId } from '@tradewind/importer/platform-id.ts';

interface Customer {
  customerId: string;
  name: string;
  creditLimit: Money;
  available: Money;
  reserved: Money;
  used: Money;
  revolving?: boolean;
  version: number;
}

/** `tradewind customers`: registers and shows customers, and changes their credit limits. */
export function customers(program: Command, context: CommandContext): void {
  const parent = addCommandGroup(program, 'customers', {
    summary: 'register customers, read them, change their credit',
    examples: [
      'customers register --name Ada --credit-limit 5000',
      'customers get c-0001',
      'customers credit-limit c-0001 7500',
    ],
  });
  for (const add of [register, get, creditLimit]) add(parent, context);
}

function register(parent: Command, context: CommandContext): void {
  addCommand(parent, 'register', {
    summary: 'register a customer with a credit limit',
    examples: [
      'customers register --name "Ada Abara" --credit-limit 5000.00',
      'customers register --id c-17 --name Jun --credit-limit 90000 --currency JPY',
    ],
    changes: true,
    exits: { 0: 'registered' },
  })
    .requiredOption('--name <name>', 'name of the customer')
    .requiredOption(
      '--credit-limit <amount>',
      'the most that the customer may have ordered and not paid back, such as 5000.00',
    )
    .addOption(currencyOption())
    .option('--revolving', 'a paid order frees its credit')
    .option('--id <id>', 'id of the customer; default: a generated id')
    .addOption(
      new Option(
        '--subject <subject>',
        'subject of their tokens, such as "auth0|5f7c", from which the id is derived; an alternative to --id',
      ).conflicts('id'),
    )
    .addOption(idempotencyKeyOption('each call registers a customer'))
    .action(
      (
        options: {
          name: string;
          creditLimit: string;
          currency: string;
          revolving?: true;
          id?: string;
          subject?: string;
          key?: string;
          json?: true;
        },
        command: Command,
      ) => {
        const { name, subject, revolving, key = randomUUID(), json } = options;
        const id = subject === undefined ? options.id : subjectToId(subject);
        const body = {
          name,
          creditLimit: parseAmount(options.creditLimit, options.currency),
          ...(revolving && { revolving }),
          ...(id !== undefined && { customerId: id }),
        };
        return withApi(
          command,
          context,
          async (api) =>
            print(context, json, await api.request<Customer>({ method: 'POST', path: '/customers', key, body })),
          { key },
        );
      },
    );
}

function get(parent: Command, context: CommandContext): void {
  addCommand(parent, 'get <customer>', {
    summary: 'show a customer and the state of their credit',
    examples: ['customers get c-0001', 'customers get c-0001 --json'],
    exits: { 0: 'shown' },
  }).action((id: string, { json }: { json?: true }, command: Command) =>
    withApi(command, context, async (api) =>
      print(context, json, await api.request<Customer>({ method: 'GET', path: apiPath`/customers/${platformId(id)}` })),
    ),
  );
}

function creditLimit(parent: Command, context: CommandContext): void {
  addCommand(parent, 'credit-limit <customer> <amount>', {
    summary: 'set a credit limit, never below what is reserved and used',
    examples: ['customers credit-limit c-0001 7500.00'],
    changes: true,
    exits: { 0: 'set' },
  })
    .addOption(
      new Option('--currency <code>', "ISO 4217 code; default: the customer's currency").argParser(parseCurrency),
    )
    .action((id: string, text: string, { json, currency }: { json?: true; currency?: string }, command: Command) =>
      withApi(command, context, async (api) => {
        const { creditLimit: before } = await api.request<Customer>({
          method: 'GET',
          path: apiPath`/customers/${platformId(id)}`,
        });
        const body = { creditLimit: parseAmount(text, currency ?? before.currency) };
        print(
          context,
          json,
          await api.request<Customer>({
            method: 'PUT',
            path: apiPath`/customers/${platformId(id)}/credit-limit`,
            body,
          }),
        );
      }),
    );
}

function print(context: CommandContext, json: true | undefined, customer: Customer): void {
  const { customerId, name, creditLimit, available, reserved, used, revolving } = customer;
  writeResult(context, json, customer, () =>
    formatFields({
      customer: readableId(customerId),
      name,
      'credit limit': `${formatGroupedMoney(creditLimit)}${revolving ? ', revolving' : ''}`,
      available: formatGroupedMoney(available),
      reserved: formatGroupedMoney(reserved),
      used: formatGroupedMoney(used),
    }),
  );
}
