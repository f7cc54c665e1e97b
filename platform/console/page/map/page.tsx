import type { Link, ServiceOutline } from '@tradewind/core/parts/outline-types.ts';
import type { PageProps } from '../extension.d.ts';
import { describeAttribution } from '@tradewind/messages/principal.ts';
import type { SeenEvent, Traffic } from '../../status.ts';
import { AGGREGATES_PATH, href } from '../address.ts';
import { ask } from '../api.ts';
import { formatCount, formatRate, formatTime } from '../format.ts';
import { Incidents } from '../incidents.tsx';
import { Chart } from '../parts/chart.tsx';
import { Facts, Failure, IdLink, Panel, ServiceLink, Unknown } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';
import { usePlatform } from '../platform.ts';
import { usePolled } from '../poll.ts';
import { isForOperators } from '../routes/operations.ts';
import { Automation } from './automation.tsx';
import { MapLegend, SystemMap } from './map.tsx';
import { rateOf, waitingOf } from './measures.ts';

const LATEST = 6;

/** The first page, which shows what is wrong, and the map of the whole system or one service. */
export function MapPage({ rest: [name] }: PageProps) {
  const { system } = usePlatform();
  const { value: traffic, error } = usePolled(() => ask<Traffic>('traffic'), 1_500);
  const service = system.services.find((each) => each.name === name);
  if (name !== undefined && !service) return <Unknown what="service" name={name} />;
  return (
    <>
      <Incidents service={name} />
      {service ? <Service service={service} traffic={traffic} /> : <Overview traffic={traffic} />}
      <Failure error={error && `The log cannot be read, so the rates are missing or old. ${error}`} />
    </>
  );
}

function Overview({ traffic }: { traffic: Traffic | undefined }) {
  const { system, status } = usePlatform();
  const counts = Object.entries(status?.counts ?? {});
  const perSecond = traffic?.services.reduce((sum, each) => sum + each.perSecond, 0) ?? 0;
  const latest = traffic?.services.flatMap((each) => each.latest).sort((one, other) => other.at - one.at);
  return (
    <>
      <Panel title="Services and messages" aside={<MapLegend />}>
        <SystemMap traffic={traffic} />
      </Panel>
      <div class="columns">
        <Panel title="Events a second" aside={traffic && formatRate(perSecond)}>
          <Chart
            label="Chart of the events of all services, a second"
            series={['events/s']}
            point={traffic && { at: traffic.at, values: [perSecond] }}
          />
        </Panel>
        <LatestEvents events={latest?.slice(0, LATEST)} />
      </div>
      {counts.length > 0 && (
        <Panel title="Counts">
          <Facts facts={Object.fromEntries(counts.map(describeCounts))} />
        </Panel>
      )}
      <Links links={system.links} traffic={traffic} />
      <Automation />
    </>
  );
}

function describeCounts([what, states]: [string, Record<string, number> | null]): [string, string] {
  const counts = Object.entries(states ?? {}).map(([state, n]) => `${formatCount(n)} ${state}`);
  return [what, counts.join(', ') || 'none'];
}

function Service({ service, traffic }: { service: ServiceOutline; traffic: Traffic | undefined }) {
  const { system } = usePlatform();
  const { name, parts, commands, events, topic } = service;
  const routes = system.routes.filter((route) => route.service === name && !isForOperators(route.path));
  const measured = traffic?.services.find((each) => each.name === name);
  return (
    <>
      <Panel title={name} aside={topic && `topic ${topic}`}>
        <Facts
          facts={{
            parts: chips(parts.map((part) => <PartLink key={`${part.kind} ${part.name}`} service={name} {...part} />)),
            commands: chips(commands.map((each) => <code key={each.name}>{each.name}</code>)),
            events: chips(events.map((each) => <code key={each.name}>{each.name}</code>)),
            routes: chips(
              routes.map(({ method, path }) => (
                <a key={`${method} ${path}`} href={href(['routes'], { route: `${method} ${path}` })}>
                  {method} {path}
                </a>
              )),
            ),
          }}
        />
      </Panel>
      <Links links={system.links.filter(({ from, to }) => from === name || to === name)} traffic={traffic} />
      <Automation service={name} />
      {topic && <LatestEvents events={measured?.latest} />}
    </>
  );
}

function chips(items: preact.JSX.Element[]) {
  return items.length > 0 && <span class="chips">{items}</span>;
}

function PartLink({ service, kind, name }: { service: string; kind: string; name: string }) {
  const text = `${kind} ${name}`;
  if (kind === 'saga') return <a href={href(['sagas', name])}>{text}</a>;
  if (kind === 'schedule') return <a href={href(['_schedules'])}>{text}</a>;
  if (kind === 'worker') return <a href={href(['_workers'])}>{text}</a>;
  if (kind === 'aggregate') return <a href={href([AGGREGATES_PATH, `${service}.${name}`])}>{text}</a>;
  return ['view', 'projection'].includes(kind) ? (
    <a href={href(['views', `${service}.${name}`])}>{text}</a>
  ) : (
    <span>{text}</span>
  );
}

function LatestEvents({ events }: { events: SeenEvent[] | undefined }) {
  return (
    <Panel title="Latest events">
      <Table
        label="Latest events"
        columns={['time', 'service', 'event', 'id', 'by']}
        rows={events?.map(({ id, at, service, name, correlationId, ...who }, place) => ({
          key: `${id} ${place}`,
          cells: [
            <time>{formatTime(at)}</time>,
            <ServiceLink name={service} />,
            name,
            <IdLink id={correlationId} />,
            describeAttribution(who),
          ],
        }))}
        empty={
          <>
            Nothing has happened yet. <a href={href(['routes'])}>Send a request</a>
          </>
        }
      />
    </Panel>
  );
}

/** Shows the map's links as a table, including the messages that a service sends to itself. */
function Links({ links, traffic }: { links: Link[]; traffic: Traffic | undefined }) {
  const { status } = usePlatform();
  return (
    <Panel title="Who sends what" aside="Commands are counted by their answers.">
      <Table
        label="Messages"
        columns={['from', 'to', 'kind', 'messages', { number: 'rate' }, { number: 'queued' }]}
        rows={links.map((link) => {
          const rate = rateOf(link, traffic);
          return {
            key: `${link.from} ${link.to} ${link.kind}`,
            cells: [
              <ServiceLink name={link.from} />,
              <ServiceLink name={link.to} />,
              <span class={`kind ${link.kind}`}>{link.kind}</span>,
              <span class="prose">{link.messages.join(', ') || 'over HTTP'}</span>,
              rate === undefined ? '–' : formatRate(rate),
              formatCount(waitingOf(link, status)),
            ],
          };
        })}
        empty="No commands are sent here, and no events are read."
      />
    </Panel>
  );
}
