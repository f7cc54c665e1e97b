import { shortenQueueName } from '../../queue-name.ts';
import { href } from '../address.ts';
import { formatCount } from '../format.ts';
import { Panel, ServiceLink } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';

/** The page with the depth of each queue, the lag of each consumer group, and the rows in each outbox. */
export function QueuesPage() {
  const { status } = usePlatform();
  return (
    <>
      <Panel title="Work queues" aside="Commands on their way to a service">
        <Table
          label="Work queues"
          columns={['queue', { number: 'ready' }, { number: 'in work' }, { number: 'waiting' }, { number: 'dead' }]}
          rows={status?.queues.map(({ queue, ready, unsettled, retrying, dead }) => ({
            key: queue,
            cells: [
              shortenQueueName(queue),
              ...[ready, unsettled, retrying].map((n) => <Count n={n} />),
              <Count n={dead} at={href(['dead-letters'])} />,
            ],
          }))}
          empty="No service handles commands."
        />
      </Panel>
      <div class="columns">
        <Panel title="Consumer groups" aside="Readers of the log">
          <Table
            label="Consumer groups"
            columns={['group', { number: 'behind' }, { number: 'parked' }]}
            rows={status?.groups.map(({ group, lag, parked, fault }) => ({
              key: group,
              cells: [
                fault ? (
                  <>
                    {group} <span class="badge bad">does not read</span> {fault}
                  </>
                ) : (
                  group
                ),
                <Count n={fault ? undefined : lag} />,
                <Count n={parked} at={href(['parked', group])} />,
              ],
            }))}
            empty="No group has read the log yet."
          />
        </Panel>
        <Panel title="Outboxes" aside="Committed, and not published yet">
          <Table
            label="Outboxes"
            columns={['service', { number: 'events' }, { number: 'commands' }]}
            rows={status?.outboxes.map(({ name, log, tasks }) => ({
              key: name,
              cells: [<ServiceLink name={name} />, <Count n={log} />, <Count n={tasks} />],
            }))}
            empty="No service has an event store."
          />
        </Panel>
      </div>
    </>
  );
}

/** Shows a count. @param at the address of the page where the user can handle the counted items. */
function Count({ n, at }: { n: number | null | undefined; at?: string }) {
  if (!n) return <span class="quiet">{formatCount(n)}</span>;
  return at === undefined ? (
    <strong>{formatCount(n)}</strong>
  ) : (
    <a class="badge bad" href={at}>
      {formatCount(n)}
    </a>
  );
}
