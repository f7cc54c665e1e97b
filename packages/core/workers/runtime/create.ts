import { withDeclaration } from '@tradewind/chassis/error-causes.ts';
import { messageFields, withLogger } from '@tradewind/chassis/log-fields.ts';
import { hideInCauses } from '@tradewind/chassis/private-texts.ts';
import { inTenant } from '@tradewind/chassis/tenant.ts';
import { within } from '@tradewind/chassis/tracer.ts';
import { asRecord } from '@tradewind/messages/as-record.ts';
import type { CommandType, DataOf } from '@tradewind/messages/contract.ts';
import { Refusal } from '@tradewind/messages/decider.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { CodedError } from '@tradewind/messages/errors.ts';
import { dispatcher } from '../../commands/dispatcher.ts';
import type { Execution } from '../../commands/execution.ts';
import type { CommandDispatcher } from '../../commands/runtime/dispatcher.ts';
import { checkEvents, EventWriter } from '../../parts/own-events.ts';
import type { PartContext, CreatedPart } from '../../parts/part.ts';
import type { PartRecovery } from '../../parts/recovery.ts';
import { firstOf } from '../../tenants/tenants.ts';
import type { WatchedCall } from '../limits.ts';
import type { Uncommitted } from '../transactional.ts';
import type { WorkContext, Worked, WorkerDefinition, DeclaredWorker } from '../worker.ts';
import type { RunningWorker } from './call.ts';
import { Confinement } from './confinement.ts';
import { toUnusableAnswer } from './errors.ts';
import { guardMissingKeys } from './missing-keys.ts';
import { keyingOf, placeOf } from './place.ts';
import type { WorkerPool } from './pool.ts';
import { registerWorker } from './register.ts';
import { decideReport, readReport } from './reports.ts';

/** Creates what calls a worker's code, and turns its result into the write of its answer. */
export function createWorker<Command extends CommandType, Db, StandIn>(
  { name, storedAs, command, definition, deadlineMs, keyIn, retry, declaredAt }: DeclaredWorker<Command, Db, StandIn>,
  context: PartContext,
): CreatedPart<undefined> {
  const { contract, runtime, http, use } = context;
  const commands = use(dispatcher) as CommandDispatcher<WorkerPool>;
  const { calls } = commands.service.workers;
  const { limits } = definition;
  const place = guardMissingKeys(placeOf({ definition, keyIn }, context), { name, definition, keyIn }, runtime.logger);
  context.backlogs?.open(command.queue, { limits, place, keying: keyingOf(limits) });
  const confinement = new Confinement(name, definition, context);
  const toExecution = (
    { result, transaction }: Uncommitted<Worked>,
    lineage: Lineage,
  ): Promise<Execution> | Execution => {
    const report = readReport(name, definition, result);
    if (report) return decideReport(context, report, lineage);
    const { correlationid } = lineage;
    const events = new EventWriter(context, correlationid, lineage).events(checkEvents(contract, result ?? undefined));
    return { write: { stream: `${storedAs}:${correlationid}`, expected: 'any', events }, transaction };
  };
  const toWatched = (data: unknown, lineage: Lineage, isLate: boolean, signal: AbortSignal): WatchedCall => ({
    worker: command.queue,
    limits,
    key: place?.(data, lineage).key ?? '',
    id: lineage.causationid,
    correlationId: lineage.correlationid,
    isLate,
    signal,
  });
  const worker: RunningWorker = {
    isConfined: () => confinement.holds,
    place,
    retry,
    hasNoAttemptLimit: definition.retries?.attempts === undefined,
    async run({ data }, { lineage, undoes, confined, isLate, fencingToken, checkLease, onLateEnd }) {
      const { causationid: key, tenant = firstOf(context.tenants) } = lineage;
      if (isLate) warnOfLateCall(runtime, command.queue, lineage);
      let worked: Uncommitted<Worked> | undefined;
      try {
        worked = await calls.run({ worker: command.queue, lineage, deadlineMs, onLateEnd }, (signal) => {
          const call = (reach = { use, http }) =>
            perform(definition, data, checkLease, {
              key,
              tenant,
              undoes,
              ...(isLate && { isLate }),
              ...(fencingToken !== undefined && { fencingToken }),
              signal,
              lineage,
              runtime: withLineage(runtime, lineage),
              ...reach,
            });
          const run = () => inTenant(lineage.tenant, () => (confined ? confinement.run(call) : call()));
          const traced = () => within(runtime.tracer, lineage.traceparent, run);
          return context.watchCall ? context.watchCall(toWatched(data, lineage, isLate, signal), traced) : traced();
        });
        return await toExecution(worked, lineage);
      } catch (refusal) {
        void worked?.transaction?.end();
        if (refusal instanceof Refusal) return { refusal };
        if (!(refusal instanceof CodedError)) hideInCauses(refusal, data);
        throw withDeclaration((worked && toUnusableAnswer(refusal)) ?? refusal, declaredAt);
      }
    },
  };
  const recovery = definition.transaction && lostWritesOf(name, storedAs, command.definition.type);
  return { start: registerWorker(commands, command, worker), ...(recovery && { recovery }) };
}

function warnOfLateCall({ logger }: PartContext['runtime'], worker: string, lineage: Lineage): void {
  const text = `the command ${lineage.causationid} was a dead letter, and runs late: later ones of its key may have run`;
  logger.warn({ code: 'command-runs-late', worker, ...messageFields(lineage) }, text);
}

/** Returns the runtime with a logger whose lines name the command's saga and trace. */
function withLineage(runtime: PartContext['runtime'], lineage: Lineage): PartContext['runtime'] {
  return withLogger(runtime, runtime.logger, () => messageFields(lineage));
}

/** Calls the user's code, in a transaction if the worker asks for one. */
export async function perform<Command extends CommandType, Db, StandIn>(
  { run, simulate, transaction }: WorkerDefinition<Command, Worked | Promise<Worked>, Db, StandIn>,
  data: DataOf<Command>,
  checkLease: () => void,
  context: WorkContext,
): Promise<Uncommitted<Worked>> {
  if (!transaction) return { result: await run(data, context as WorkContext & { db: Db }) };
  const { key, tenant, undoes, signal } = context;
  return transaction.begin<Worked>(context, {
    tenant,
    signal,
    run(db) {
      // The transaction has waited for its connection.
      checkLease();
      return run(data, { ...context, db });
    },
    simulate: (db) => simulate?.(data, { key, tenant, undoes, db }),
  });
}

/** Tells a recovery which events are the answers of a worker with a transaction, whose rows the log does not have. */
function lostWritesOf(name: string, storedAs: string, handles: string): PartRecovery {
  return {
    implied({ subject, data }, { commandType }) {
      const isEventless = commandType === handles && asRecord(data)['outcome'] === 'accepted';
      return isEventless || subject.startsWith(`${storedAs}:`) ? { lostWrites: [`the worker ${name}`] } : {};
    },
  };
}
