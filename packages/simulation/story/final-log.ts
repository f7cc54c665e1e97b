import { decrypt, isSealed, keyIdOf } from '@tradewind/core/privacy/cipher.ts';
import { memoryLog } from '@tradewind/log/memory/log.ts';
import type { LogRecord } from '@tradewind/log/port.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import type { Replace } from '@tradewind/messages/personal.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** Returns the records of a run's log, with their repeats, in the order of their arrival. Personal values are opened. */
export async function readFinalLog({ system, durable, clock }: Simulation): Promise<LogRecord[]> {
  const log = memoryLog({ clock, wakeup: durable.wakeup, durable: durable.log });
  const all: LogRecord[] = [];
  for (const { name, personal } of system.services)
    for (const [partition, { first }] of durable.log.topics.get(topicOf(name))?.partitions.entries() ?? []) {
      const records = await log.read(topicOf(name), partition, first, Infinity);
      const names = records.flatMap(({ envelope }) => personal?.keysIn(envelope) ?? []);
      const keys = await durable.keys.find(names.map(({ subject }) => subject));
      const open: Replace = ({ field, subject, value }) => {
        if (!isSealed(value)) return value;
        const secrets = keys.get(subject);
        const secret = secrets !== 'erased' && secrets?.find((each) => keyIdOf(each) === value.key);
        return secret ? decrypt(value.$sealed, secret, [subject, field.name]) : field.erased;
      };
      let at = 0;
      for (const { envelope, ...record } of records)
        all.push({
          ...record,
          at: (at = Math.max(at, record.at)),
          envelope: personal?.replace(envelope, open) ?? envelope,
        });
    }
  return all.sort((a, b) => a.at - b.at);
}
