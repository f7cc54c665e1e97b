import { randomUUID } from 'node:crypto';
import { seededRandom } from '@tradewind/chassis/random/seeded.ts';
import type { UndoAttributes } from '@tradewind/core/commands/engine-events.ts';
import type { CommandCall } from '@tradewind/core/programs/protocol.ts';
import type { CommandStep } from '@tradewind/core/sagas/definition.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import type { LoadedSystem } from '@tradewind/core/systems/load.ts';
import { firstOf } from '@tradewind/core/tenants/tenants.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { CommandType } from '@tradewind/messages/contract.ts';
import { withoutConversions } from '@tradewind/messages/conversions.ts';
import type { NewEvent } from '@tradewind/messages/envelope.ts';
import { unscopedId } from '@tradewind/messages/tenant.ts';
import { platformScenario } from '@tradewind/simulation/run-simulation.ts';
import { withWorkload } from '@tradewind/simulation/system/load.ts';
import { choicesOf } from '@tradewind/simulation/workload/choices.ts';
import { examplesOf } from '@tradewind/simulation/workload/example.ts';
import { addStandIns } from '../../loader/stand-ins/add.ts';
import { findStep, stepsSentTo } from '../../loader/stand-ins/derive.ts';

/** Seeds are played until each command has come in this many sagas, or until the most seeds. */
const ENOUGH = 8;
const MOST_SEEDS = 40;

export interface ScriptedCall extends CommandCall {
  /** The step that sends the command, if a saga does. */
  step: CommandStep | undefined;
}

export interface Script {
  /** The commands of each saga, in their order. */
  sagas: ScriptedCall[][];
  /** The commands that the workload never sends. Those that are no compensations get data from their schemas. */
  unsent: string[];
}

/** Collects the commands that a system's workload sends to a remote service, by simulating it. Their ids are new. */
export async function writeScript(system: LoadedSystem, remote: DeclaredService): Promise<Script> {
  const commands = Object.values(remote.contract.commands);
  const steps = stepsSentTo(remote.contract, system.services);
  const sent = system.services.flatMap(({ needs }) => needs.sends).filter(({ service }) => service === remote.name);
  const sagas: ScriptedCall[][] = [];
  const countOf = ({ type }: CommandType) =>
    sagas.filter((calls) => calls.some(({ command }) => command.type === type)).length;
  const isWanted = (command: CommandType) => countOf(command) < ENOUGH;
  const decoder = new Decoder(commands);
  const toCalls = (envelope: NewEvent & UndoAttributes): ScriptedCall[] => {
    const { id: key, correlationid, undoes, tenant = firstOf(system.tenants) } = envelope;
    const command = decoder.find(envelope);
    if (!command) return [];
    const data = withoutSealed(command, decoder.decode(envelope).data, sagas.length);
    return [{ command, data, key, correlationid, undoes, tenant, step: findStep(steps, command.type, key) }];
  };
  for await (const envelopes of simulateSagas(system, () => sent.some(isWanted))) {
    const calls = envelopes.flatMap(toCalls);
    if (calls.some(({ command }) => isWanted(command))) sagas.push(calls);
  }
  const unsent = commands.filter((command) => countOf(command) === 0);
  const guessed = unsent.flatMap((command) => {
    const call = { command, key: command.type, correlationid: '', tenant: system.tenants && 'check' };
    const step = findStep(steps, command.type, '');
    return step?.undoes === undefined ? [1, 2, 3].map((n) => [{ ...call, step, data: exampleOf(command, n) }]) : [];
  });
  return { sagas: [...sagas, ...guessed].map(withNewIds), unsent: unsent.map(({ type }) => type) };
}

/** Yields the commands of each saga, seed after seed, each once. */
async function* simulateSagas(system: LoadedSystem, goesOn: () => boolean): AsyncGenerator<NewEvent[]> {
  if (!goesOn()) return;
  const scenario = platformScenario(await withWorkload(await addStandIns(system, { withoutPrograms: true })));
  for (let seed = 1; seed <= MOST_SEEDS && goesOn(); seed += 1) {
    // With short timeouts, a late answer makes a saga undo even its last step.
    const plan = { ...scenario.createPlan(seed), stepTimeoutMs: 300 };
    const { moments = [] } = await scenario.run(plan, { traced: true });
    const sent = moments.flatMap((moment) => (moment.kind === 'commit' ? moment.commands : []));
    const once = new Map(sent.map((each) => [each.id, each])).values();
    yield* Map.groupBy(once, ({ correlationid }) => correlationid).values();
  }
}

/** A personal value is sealed on its way, and may then not fit its schema. Its field gets an example. */
function withoutSealed(command: CommandType, data: unknown, n: number): unknown {
  const schema = withoutConversions(command.definition.schema);
  const parsed = schema.safeParse(data);
  if (parsed.success) return parsed.data;
  const example = exampleOf(command, n);
  const replaced = parsed.error.issues.map(
    ({ path: [field] }) => [String(field), asRecord(example)[String(field)]] as const,
  );
  return schema.safeParse({ ...asRecord(data), ...Object.fromEntries(replaced) }).data ?? example;
}

function exampleOf({ definition }: CommandType, n: number): unknown {
  return examplesOf(definition.schema)({ random: choicesOf(seededRandom(n)), numberOf: () => n + 1 });
}

/** Seeds repeat their ids, and the program may remember an earlier check. */
export function withNewIds(calls: ScriptedCall[]): ScriptedCall[] {
  const id = randomUUID();
  return calls.map((call) => {
    const { command, data, key, undoes, correlationid } = call;
    const old = unscopedId(correlationid);
    const renamed: unknown = JSON.parse(JSON.stringify(data), (_, value: unknown) =>
      old && value === old ? id : value,
    );
    const fits = command.definition.schema.safeParse(renamed).success;
    const toKey = (each: string) => `${each}:${id}`;
    return {
      ...call,
      key: toKey(key),
      undoes: undoes && toKey(undoes),
      ...(fits && { data: renamed, correlationid: id }),
    };
  });
}
