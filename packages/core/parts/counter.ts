import { asRecord } from '@tradewind/messages/as-record.ts';
import { nameOf, type DataOf, type EventType } from '@tradewind/messages/contract.ts';
import { refuseDeclaration } from '@tradewind/messages/declaration-error.ts';
import { reviewOptions } from '@tradewind/messages/options.ts';
import { refuseAndGoOn } from '@tradewind/messages/refusals.ts';
import type { Part } from './part.ts';

export interface CounterDefinition {
  name: string;
  event: EventType;
  help: string;
  /** The label, and each value that it can have. */
  label: { name: string; values: string[] } | undefined;
}

export interface CounterPart extends Part<undefined, never> {
  readonly kind: 'counter';
  readonly definition: CounterDefinition;
}

const METRIC_NAME = /^[a-z][a-z0-9_]*$/i;

/**
 * Declares a counter for Prometheus, of the events of one type that its service commits.
 * @param options `by` names a field of the event that is a `z.enum`, which becomes a label.
 * @throws CodedError `declaration-invalid`
 */
export function counter<Event extends EventType>(
  name: string,
  event: Event,
  options: { help?: string; by?: keyof DataOf<Event> & string } = {},
): Part<undefined, never> {
  const subject = `the counter ${name}`;
  if (!METRIC_NAME.test(name)) refuseDeclaration(`${subject} needs a name of letters, digits and underscores`);
  // OpenMetrics adds this ending, so without it the series would have two names.
  if (!name.endsWith('_total')) refuseAndGoOn(`${subject} needs a name that ends with _total: ${name}_total`);
  if (event?.kind !== 'event') refuseDeclaration(`${subject} needs an event`);
  const doubts = reviewOptions(subject, options, { help: 'plain', by: 'plain' });
  const { help = `Events ${nameOf(event)}.`, by } = options;
  const label = by === undefined ? undefined : { name: by, values: valuesOf(subject, event, by) };
  const part: CounterPart = {
    kind: 'counter',
    name,
    needs: ({ service }) =>
      event.service === service
        ? {}
        : refuseDeclaration(`${subject} belongs into ${event.service}, which has its event`),
    warnings: () => doubts,
    definition: { name, event, help, label },
  };
  return part;
}

/** Each value of a label is a time series of its own, so there must be few. */
function valuesOf(subject: string, { definition }: EventType, field: string): string[] {
  const { def, options } = asRecord(asRecord(asRecord(definition.schema)['shape'])[field]);
  if (asRecord(def)['type'] !== 'enum')
    refuseDeclaration(`${subject} is by ${field}, which must be a z.enum of its event`);
  return (options as unknown[]).map(String);
}
