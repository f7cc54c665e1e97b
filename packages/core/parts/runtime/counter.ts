import { asRecord } from '@tradewind/messages/as-record.ts';
import { parseWireType } from '@tradewind/messages/codec.ts';
import { Counter } from 'prom-client';
import type { CounterDefinition } from '../counter.ts';
import type { CreatedPart, PartContext } from '../part.ts';

/** Counts events after their commit, so only the process that has written an event counts it. */
export function createCounter(
  { name, event, help, label }: CounterDefinition,
  { runtime }: PartContext,
): CreatedPart<undefined> {
  const counter = new Counter({ name, help, labelNames: label ? [label.name] : [], registers: [runtime.metrics] });
  const labelled = (value: unknown) => (label ? { [label.name]: String(value) } : {});
  // Each series starts at 0, so that Prometheus sees its first event as an increase.
  for (const value of label?.values ?? []) counter.inc(labelled(value), 0);
  return {
    allowsSharedCommits: true,
    aroundAppend: (append) => async (writes, effects) => {
      const versions = await append(writes, effects);
      for (const { type, data } of writes.flatMap(({ events }) => events))
        if (parseWireType(type).type === event.definition.type)
          counter.inc(labelled(label && asRecord(data)[label.name]));
      return versions;
    },
  };
}
