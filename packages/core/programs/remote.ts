import { currentTenant } from '@tradewind/chassis/tenant.ts';
import { nameOf, type CommandType, type Contract, type Named } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { checkFieldOfSome, mayHaveField } from '@tradewind/messages/named-field.ts';
import { reviewOptions, type KnownOptions } from '@tradewind/messages/options.ts';
import { hasOwnQueue } from '../commands/queues.ts';
import { toHandling } from '../commands/handling.ts';
import type { Part } from '../parts/part.ts';
import { port } from '../parts/port.ts';
import { settings } from '../parts/settings.ts';
import { answer } from '../questions/answer.ts';
import { service, type DeclaredService, type Remote, type ServiceOptions } from '../services/service.ts';
import { firstOf } from '../tenants/tenants.ts';
import { webhook } from '../webhooks/webhook.ts';
import { worker } from '../workers/worker.ts';
import { PROGRAM_OPTIONS, programSettings, toProgram, type Program, type ProgramOptions } from './program.ts';
import { eventsPathOf, isSignature, sign, SIGNATURE_HEADER, type RemoteClient } from './protocol.ts';
import { readOwnEvent } from './reading/events.ts';

type RemoteOptions = ProgramOptions &
  Remote['calls'] &
  Pick<ServiceOptions, 'tenants' | 'retention' | 'abandoned'> & {
    /** Lets the program publish events of its own: their field with the id of the thing that they are about. */
    key?: string;
    /** Says what had the commands before, and that the program knows the keys of their steps. */
    replaces?: 'handler' | 'worker';
  };

const OPTIONS: KnownOptions<RemoteOptions> = {
  ...PROGRAM_OPTIONS,
  deadline: 'guard',
  limits: 'guard',
  retries: 'plain',
  key: 'plain',
  replaces: 'plain',
  tenants: 'guard',
  retention: 'guard',
  abandoned: 'plain',
};

/**
 * Declares a service whose commands and questions a program in any language answers over HTTP. It is a worker for each
 * command, and a webhook for the program's own events.
 * @throws CodedError `declaration-invalid`
 */
export function remote(contract: Contract, options: RemoteOptions = {}): DeclaredService {
  if (typeof contract?.service !== 'string') refuseDeclaration('remote needs a contract first, then its options');
  const { service: name, commands, questions = {} } = contract;
  const doubts = reviewOptions(`the remote service ${name}`, options, OPTIONS);
  const broadcast = Object.values(commands).find((command) => !hasOwnQueue(command));
  if (broadcast)
    refuseDeclaration(`${nameOf(broadcast)} has an exchange of its own, which a remote service cannot read`);
  const { deadline = '30s', limits, retries, key, tenants, abandoned } = options;
  const calls = { deadline, limits, retries };
  checkKey(name, limits, Object.values(commands));
  const handling = toHandling(`the remote service ${name}`, 'program', options.replaces, ['handler', 'worker']);
  const program = toProgram(name, name, options);
  const variables = settings(programSettings(program));
  const client = port<RemoteClient>(name, {
    uses: [variables],
    async open({ use, runtime }) {
      const { openRemote } = await import('./runtime/open.ts');
      return openRemote(contract, program, use(variables), runtime);
    },
    simulate: () => ({ perform: needsStandIn, ask: needsStandIn }),
  });
  const parts: Part[] = [
    ...Object.values(commands).map((command) => ({
      ...worker(command, {
        ...calls,
        limits: limits && limitsFor(command, limits),
        uses: [client],
        run: (data: unknown, { use, key, undoes, tenant, signal, fencingToken, lineage }) =>
          use(client).perform(
            { correlationid: key, ...lineage, command, data, key, undoes, tenant, fencingToken },
            signal,
          ),
      }),
      handling,
    })),
    ...Object.values(questions).map((asked) =>
      answer(asked, {
        uses: [client],
        run: (data: unknown, { use }) => use(client).ask(asked.type, data, currentTenant() ?? firstOf(tenants)),
      }),
    ),
    ...(key === undefined ? [] : [ownEvents(contract, program, { key, hasTenants: tenants !== undefined })]),
  ];
  const declared = service<Contract, Part[]>(contract, parts, { tenants, abandoned, retention: options.retention });
  return { ...declared, remote: { program, calls, handling }, warnings: [...(declared.warnings ?? []), ...doubts] };
}

function ownEvents(contract: Contract, program: Program, rules: { key: string; hasTenants: boolean }): Part {
  const variables = settings(programSettings(program));
  return webhook(contract, program.name, {
    path: eventsPathOf(program.name),
    summary: `Takes an event of the program ${program.name}.`,
    headers: [SIGNATURE_HEADER],
    uses: [variables],
    verify({ body, headers }, { use }) {
      const secret = use(variables)[program.secretVariable];
      if (!secret || !isSignature(headers[SIGNATURE_HEADER], sign(secret, body)))
        throw new Error(`the body is not signed with ${program.secretVariable}`);
      return readOwnEvent(contract, body, rules);
    },
    id: ({ id }) => id,
    tenant: ({ tenant }) => tenant ?? '',
    handle: ({ event }): Named => event,
    key: rules.key,
  });
}

function needsStandIn(): never {
  throw new Error('a program cannot run in memory: `simulate` gives its remote service a stand-in');
}

type ProgramLimits = NonNullable<RemoteOptions['limits']>;

function checkKey(service: string, limits: ProgramLimits | undefined, commands: CommandType[]): void {
  const by = limits?.each?.by;
  if (typeof by === 'string' && by !== 'tenant')
    checkFieldOfSome(`limits.each.by of the remote service ${service}`, by, commands);
}

/** The limits of a program apply to each of its commands. One that lacks the field of their key has a key for each tenant. */
function limitsFor(command: CommandType, limits: ProgramLimits): ProgramLimits {
  const { each } = limits;
  if (typeof each?.by !== 'string' || mayHaveField(command, each.by)) return limits;
  return { ...limits, each: { ...each, by: 'tenant' } };
}
