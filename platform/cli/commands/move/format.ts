import type { Inventory } from '@tradewind/run/move/inventory.ts';
import { formatCount } from '../../number-format.ts';

/** Lists what a move copies, a line for each database, topic and queue. */
export function formatInventory({ databases, topics, queues, personalKeys, acknowledgements }: Inventory): string[] {
  const rows = [
    ...databases.map(({ name, events, timers, answers, rows: all }) => [
      `database ${name}`,
      formatCount(events, 'event'),
      formatCount(timers, 'timer'),
      formatCount(answers, 'stored answer'),
      formatCount(all - timers - answers, 'other row'),
    ]),
    ...topics.map(({ name, records, partitions }) => [
      `topic ${name}`,
      `${formatCount(records, 'record')} in ${formatCount(partitions, 'partition')}`,
    ]),
    ...queues
      .filter(({ waiting, dead }) => waiting + dead > 0)
      .map(({ queue, waiting, dead }) => [
        `queue ${queue}`,
        formatCount(waiting, 'task'),
        formatCount(dead, 'dead letter'),
      ]),
    ...(personalKeys === null ? [] : [['personal keys', `of ${formatCount(personalKeys, 'subject')}`]]),
    ...(acknowledgements === 0 ? [] : [['ledger', formatCount(acknowledgements, 'acknowledgement')]]),
  ];
  const width = Math.max(...rows.map(([name = '']) => name.length));
  return rows.map(([name = '', ...counts]) => `  ${name.padEnd(width)}  ${counts.join(', ')}`);
}
