import { serviceOfCommand, type Named } from '@tradewind/messages/contract.ts';
import type { Lineage } from '@tradewind/messages/envelope.ts';
import { messageErrors } from '@tradewind/messages/errors.ts';
import { isAggregate, type Aggregate } from '../../aggregates/aggregate.ts';
import type { Execution } from '../../commands/execution.ts';
import { checkMadeData } from '../../parts/own-events.ts';
import type { Part, PartContext } from '../../parts/part.ts';

/** A command that a worker has returned for an aggregate, whose events are then the worker's answer. */
interface Report {
  aggregate: Aggregate;
  command: Named;
}

type Reporter = { uses?: readonly Part[]; transaction?: unknown };

/**
 * Checks a worker's result, if it is a command.
 * @throws CodedError `message-type-unknown` unless an aggregate in `uses` decides it · `message-invalid`
 */
export function readReport(worker: string, { uses = [], transaction }: Reporter, result: unknown): Report | undefined {
  const service = serviceOfCommand(result);
  if (service === undefined) return undefined;
  const { type, data } = result as Named;
  const refuse = (why: string) =>
    messageErrors.error('message-type-unknown', `the worker ${worker} has returned ${service}.${type}, ${why}`);
  if (transaction) throw refuse('but a worker with a transaction can return only events');
  for (const aggregate of uses.filter(isAggregate)) {
    const known = aggregate.commands.find((each) => each.type === type && each.service === service);
    if (known) return { aggregate, command: { type, data: checkMadeData(known, data, []) } };
  }
  throw refuse('which no aggregate in its "uses" decides');
}

/** Lets the aggregate decide a report, first on its cached state. */
export function decideReport(
  { use }: PartContext,
  { aggregate, command }: Report,
  lineage: Lineage,
): Promise<Execution> {
  const decide = async (fresh: boolean): Promise<Execution> => ({
    ...(await use(aggregate).execute(command, { lineage, fresh })),
    decideAgain: () => decide(true),
  });
  return decide(false);
}
