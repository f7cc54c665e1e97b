import { schemaNamed, schemaOf } from '@tradewind/chassis/postgres/schema.ts';
import { DUE_SOON_MS } from '@tradewind/chassis/rest.ts';
import { databaseName, hasParkingLot } from '@tradewind/declaration/access.ts';
import type { System } from '@tradewind/declaration/system.ts';
import { toPendingWorkOfStore } from '@tradewind/event-store/postgres/pending-work.ts';

type Databases = Record<string, string>;

/**
 * Builds the SQL condition that a poll of a system on one database would find something. Its parameters are `$2`, the time in
 * epoch milliseconds, and `$3`, the consumer groups that this process reads for. No part of it gets slower as the history grows.
 */
export function toPendingWork(system: System, databases: Databases): string {
  const log = schemaNamed(urlIn(databases, 'brokers'), 'log');
  const lags = (condition: string) => `exists (select from ${log}.leases l join ${log}.partitions p using (partition_id)
      where l.group_name = any($3::text[]) and ${condition})`;
  const stores = system.services.filter(({ needs }) => needs.store).map(({ name }) => schemaOf(urlIn(databases, name)));
  return [
    ...[...toPendingWorkByDatabase(system, databases, '$2').values()].flat(),
    lags('l.position < p.next_offset'),
    ...stores.map((store) =>
      lags(
        `p.store = '${store}' and l.position <= (select max(record_offset) from ${store}.log_records r where r.partition = p.partition)`,
      ),
    ),
  ].join('\n or ');
}

/**
 * Builds the conditions of `toPendingWork` for each database's URL, without those about consumer groups.
 * @param now the parameter that has the time
 */
export function toPendingWorkByDatabase(
  { services }: System,
  databases: Databases,
  now: string,
): Map<string, string[]> {
  const soon = `${now}::float8 + ${DUE_SOON_MS}`;
  const brokers = urlIn(databases, 'brokers');
  const tasks = schemaNamed(brokers, 'tasks');
  const ofTasks = [
    `exists (select from ${tasks}.messages)`,
    `exists (select from ${tasks}.queues q where (select min(ready_at) from ${tasks}.waiting where queue = q.id)
      < to_timestamp((${soon}) / 1000))`,
  ];
  const ofServices = services.map((each): [string, string[]] => {
    const url = urlIn(databases, each.name);
    const ofLot = hasParkingLot(each) ? [`exists (select from ${schemaNamed(url, 'parking')}.keys where wanted)`] : [];
    return [url, [...(each.needs.store ? toPendingWorkOfStore(schemaOf(url) ?? 'public', soon) : []), ...ofLot]];
  });
  return new Map([[brokers, ofTasks], ...ofServices.filter(([, conditions]) => conditions.length > 0)]);
}

const urlIn = (databases: Databases, name: string): string => databases[databaseName(name)] ?? '';
