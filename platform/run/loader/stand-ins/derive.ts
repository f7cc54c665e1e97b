import type { Part } from '@tradewind/core/parts/part.ts';
import { answer } from '@tradewind/core/questions/answer.ts';
import type { CommandStep } from '@tradewind/core/sagas/definition.ts';
import { baseOf } from '@tradewind/core/sagas/domain/instance.ts';
import { answersTo, qualifiedName } from '@tradewind/core/sagas/needs.ts';
import { parseCommandId } from '@tradewind/core/sagas/runtime/commands.ts';
import { isSaga } from '@tradewind/core/sagas/saga.ts';
import { service, type DeclaredService } from '@tradewind/core/services/service.ts';
import type { StandIn } from '@tradewind/core/systems/stand-in.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { worker } from '@tradewind/core/workers/worker.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type Contract, type EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { shapeOf } from '@tradewind/messages/shape.ts';
import { z } from 'zod';
import { hasOwnQueue } from '@tradewind/core/commands/queues.ts';
import { behaviourOf, type Choices } from './behaviour.ts';

const PLAIN_TYPES = ['string', 'number', 'boolean', 'array', 'object'];

type Functions = StandIn['functions'];

/**
 * Derives a service of a contract from what the given services send it and ask it. That of a remote service keeps the
 * options of its workers, and the webhook for its own events.
 * @throws CodedError `declaration-invalid` if an answer needs a function
 */
export function deriveStandIn(
  contract: Contract,
  functions: Functions,
  { services, tenants }: Pick<System, 'services' | 'tenants'>,
): DeclaredService {
  const byType = <Message extends { service: string; type: string }>(all: Message[]) =>
    Object.fromEntries(all.filter((each) => each.service === contract.service).map((each) => [each.type, each]));
  const { remote, parts: real = [], abandoned } = { ...services.find(({ name }) => name === contract.service) };
  const webhooks = real.filter(({ kind }) => kind === 'webhook');
  const commands = remote
    ? contract.commands
    : byType(services.flatMap(({ needs }) => needs.sends).filter(hasOwnQueue));
  const questions = byType(services.flatMap(({ needs }) => needs.asks ?? []));
  const steps = stepsSentTo(contract, services);
  for (const step of steps.values()) checkFields(step, functions);
  const behaviour = behaviourOf(contract.service, (command, key) => choicesOf(findStep(steps, command, key)));
  const parts: Part[] = [
    ...webhooks,
    ...Object.values(commands).map((command) => ({
      ...worker(command, {
        ...remote?.calls,
        uses: [behaviour],
        async run(data: unknown, { use, key }) {
          const type = await use(behaviour).answer(command.type, key);
          const event = contract.events[type ?? ''];
          return event?.({ ...fieldsFor(event, data), ...asRecord(await functions[event.type]?.(data)) });
        },
      }),
      ...(remote?.handling && { handling: remote.handling }),
    })),
    ...Object.values(questions).map((asked) =>
      answer(asked, {
        run: functions[asked.type] ?? askForFunction(asked, 'cannot answer the question', '(question) => …'),
      }),
    ),
  ];
  const derived = service<Contract, Part[]>({ ...contract, commands, questions }, parts, { tenants, abandoned });
  const answers = byType([...steps.values()].flatMap(answersTo));
  const unsent = Object.keys(byType(services.flatMap(({ needs }) => needs.reads))).filter((type) => !answers[type]);
  const warning = `the stand-in for ${contract.service} only answers steps, and never publishes ${unsent.join(', ')}: list a service that does in standIns`;
  return { ...derived, remote, warnings: unsent.length > 0 && webhooks.length === 0 ? [warning] : [] };
}

/** Finds the steps and compensations that send a command of the contract, each under `SERVICE.SAGA STEP`. */
export function stepsSentTo({ service: name }: Contract, services: System['services']): Map<string, CommandStep> {
  const found = new Map<string, CommandStep>();
  for (const { definition } of services.flatMap(({ parts }) => parts.filter(isSaga)))
    for (const step of definition.steps.values())
      if (step.kind === 'command' && step.send.service === name)
        found.set(`${qualifiedName(definition)} ${step.name}`, step);
  return found;
}

/** Finds the step that has sent a command. The id of a reaction's command names none, nor does that of a saga with a `format`. */
export function findStep(steps: Map<string, CommandStep>, command: string, key: string): CommandStep | undefined {
  const { saga, step = '' } = parseCommandId(key) ?? {};
  return steps.get(`${saga} ${baseOf(step)}`) ?? [...steps.values()].find(({ send }) => send.type === command);
}

/** @param step undefined for a command that no saga sends, which is accepted without an event. */
function choicesOf(step: CommandStep | undefined): Choices {
  if (!step) return { done: [], rejected: [] };
  const { done, rejected, tolerated = [] } = step;
  // A saga whose compensation or last steps are rejected waits for a person.
  const mustSucceed = step.undoes !== undefined || step.afterwards;
  return {
    done: done.map(({ type }) => type),
    rejected: [...(mustSucceed ? [] : rejected), ...tolerated].map(({ type }) => type),
  };
}

function checkFields(step: CommandStep, functions: Functions): void {
  const { done, rejected } = choicesOf(step);
  const given = shapeOf(step.send);
  for (const event of answersTo(step).filter(({ type }) => [...done, ...rejected].includes(type) && !functions[type])) {
    const missing = Object.entries(shapeOf(event) ?? {}).flatMap(([field, schema]) =>
      given && !canFill(given[field], schema) ? field : [],
    );
    const example = `(command) => ({ ${missing.map((field) => `${field}: …`).join(', ')} })`;
    if (missing.length > 0)
      askForFunction(event, `cannot take ${missing.join(', ')} from ${nameOf(step.send)} for the event`, example);
  }
}

/** Leaves out the fields of a command that the event does not have, which a strict schema would refuse. */
function fieldsFor(event: EventType, command: unknown): object {
  const shape = shapeOf(event);
  return Object.fromEntries(
    Object.entries(asRecord(command)).filter(([field]) => !shape || Object.hasOwn(shape, field)),
  );
}

/** Whether a command's field has a value for that of an event, as far as their plain types tell. */
function canFill(given: z.core.$ZodType | undefined, wanted: z.core.$ZodType): boolean {
  const types = [given, wanted].map((each) => each?._zod.def.type ?? '');
  if (types.every((type) => PLAIN_TYPES.includes(type))) return types[0] === types[1];
  const absent = given && z.safeParse(given, undefined);
  const mayBeAbsent = !absent || (absent.success && absent.data === undefined);
  return !mayBeAbsent || z.safeParse(wanted, undefined).success;
}

function askForFunction(
  { service: name, type }: { service: string; type: string },
  fault: string,
  example: string,
): never {
  return refuseDeclaration(
    `the stand-in for ${name} ${fault} ${type}: give the system standIns: [standIn(${name}, { ${type}: ${example} })]`,
  );
}
