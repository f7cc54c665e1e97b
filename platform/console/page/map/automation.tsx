import type { ScheduleOutline } from '@tradewind/core/parts/outline-types.ts';
import { href } from '../address.ts';
import { ask } from '../api.ts';
import { Panel, ServiceLink } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';

/** Lists the schedules and reactions of one service, or of all. Without any, it shows nothing. */
export function Automation({ service }: { service?: string }) {
  const { schedules, reactions } = usePlatform().system;
  const parts = [...schedules, ...reactions].filter((part) => service === undefined || part.service === service);
  const hasTicks = parts.some(({ kind }) => kind === 'schedule');
  const load = async (): Promise<Record<string, string[]>> => (hasTicks ? ask('ticks') : {});
  const { value: ticks = {} } = usePolled(load, 5_000, hasTicks);
  if (parts.length === 0) return null;
  return (
    <Panel title="Schedules and reactions">
      <Table
        label="Schedules and reactions"
        columns={['service', 'part', 'when', 'next ticks', 'does']}
        rows={parts.map((part) => ({
          key: `${part.service} ${part.kind} ${part.name}`,
          cells: [
            <ServiceLink name={part.service} />,
            part.kind === 'schedule' ? (
              <a href={href(['_schedules'])}>schedule {part.name}</a>
            ) : (
              `reaction ${part.name}`
            ),
            <span class="prose">{part.kind === 'schedule' ? describeTicks(part) : `on ${part.on}`}</span>,
            part.kind === 'schedule' ? <NextTicks of={part} times={ticks[`${part.service}.${part.name}`]} /> : '',
            describeEffect(part),
          ],
        }))}
        empty=""
      />
    </Panel>
  );
}

function NextTicks({ of, times = [] }: { of: ScheduleOutline; times: string[] | undefined }) {
  const { service, name, when, retired, each } = of;
  const { incidents = [] } = usePlatform();
  const isPaused = incidents.some(
    ({ kind, subject }) => kind === 'schedule-paused' && subject === `${service}.${name}`,
  );
  if (retired) return <>none: it is retired</>;
  if (isPaused) return <>none: it is paused</>;
  if (when.startsWith('every ')) return <span class="prose">by the start of {each ? 'each id' : 'the schedule'}</span>;
  return (
    <>
      {times.map((time) => (
        <div key={time}>{time}</div>
      ))}
    </>
  );
}

function describeTicks({ when, zone, missed, each }: ScheduleOutline): string {
  const until = each?.endsOn.length ? ` until ${each.endsOn.join(' or ')}` : '';
  const ids = each ? `, for each ${each.key} from ${each.startsOn}${until}` : '';
  return `${when} (${zone})${ids}; missed ticks: ${missed}`;
}

function describeEffect({ starts, sends }: { starts?: string; sends?: string }) {
  if (starts) return <a href={href(['sagas', starts])}>starts the saga {starts}</a>;
  return sends ? `sends ${sends}` : 'runs a function';
}
