import type { Link, Outline, ServiceOutline } from '@tradewind/core/parts/outline-types.ts';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { PlatformStatus, Traffic } from '../../status.ts';
import { href } from '../address.ts';
import { countOf, formatCount, formatRate } from '../format.ts';
import { Badge } from '../parts/layout.tsx';
import { hueOf, usePlatform } from '../platform.ts';
import { layOutMap, type Box, type MapLayout } from './layout.ts';
import { rateOf, troubleOf, waitingOf } from './measures.ts';

const NARROW = '(max-width: 48rem)';
const SHOWN_PARTS = 4;
/** In a system with more services than this, the cards list no parts, so that the map stays in view. */
const MOST_WITH_PARTS = 10;
/** The width that services without links may fill. */
const ROOM = { narrow: 380, wide: 1_000 };
/** The smallest scale to which the map is shrunk to fit. Beyond that it scrolls. */
const SMALLEST_SCALE = 0.8;
const KINDS: Link['kind'][] = ['commands', 'events', 'calls'];

/** Draws the map of the services and the messages between them. */
export function SystemMap({ traffic }: { traffic: Traffic | undefined }) {
  const { system, status } = usePlatform();
  const narrow = useMedia(NARROW);
  const { width, height, services, links } = useMemo(() => chooseLayout(system, narrow), [system, narrow]);
  const [chosen, choose] = useState<string>();
  const faded = ({ from, to }: Link) => (chosen !== undefined && from !== chosen && to !== chosen ? 'faded' : '');
  return (
    <div class="scroll" tabIndex={0} role="group" aria-label="Map of the services">
      <svg
        class="map"
        role="none"
        viewBox={`0 0 ${width} ${height}`}
        style={{ maxWidth: `${width * 1.15}px`, minWidth: `${width * SMALLEST_SCALE}px` }}
      >
        {KINDS.map((kind) => (
          <marker
            key={kind}
            id={kind}
            class={kind}
            viewBox="0 0 8 8"
            refX="8"
            refY="4"
            markerWidth="8"
            markerHeight="8"
            markerUnits="userSpaceOnUse"
            orient="auto"
          >
            <path d="M0 0.5 8 4 0 7.5z" />
          </marker>
        ))}
        {links.map(({ link, path }, at) => (
          <g key={at} class={`link ${link.kind} ${faded(link)}`}>
            <path d={path} marker-end={`url(#${link.kind})`} />
            {(rateOf(link, traffic) ?? 0) > 0 && <path class="moving" d={path} />}
          </g>
        ))}
        {links.map(({ link, label }, at) => (
          <foreignObject key={at} {...placeOf(label)} class={faded(link)}>
            <LinkLabel link={link} traffic={traffic} status={status} />
          </foreignObject>
        ))}
        {services.map(({ name, box }) => (
          <foreignObject key={name} {...placeOf(box)}>
            <ServiceCard
              service={system.services.find((each) => each.name === name) as ServiceOutline}
              traffic={traffic}
              choose={choose}
            />
          </foreignObject>
        ))}
      </svg>
    </div>
  );
}

export function MapLegend() {
  const { links } = usePlatform().system;
  return (
    <ul class="legend" aria-label="Kinds of links">
      {KINDS.filter((kind) => links.some((link) => link.kind === kind)).map((kind) => (
        <li key={kind} class={`kind ${kind}`}>
          {kind === 'calls' ? 'HTTP calls' : kind}
        </li>
      ))}
    </ul>
  );
}

/** Lays the map out. On a narrow screen, it picks the direction that needs less width. */
function chooseLayout({ services, links }: Outline, narrow: boolean): MapLayout {
  const ends = links.flatMap(({ from, to }) => (from === to ? [] : [from, to]));
  const sized = services.map(({ name, parts }) => ({
    name,
    width: 176,
    // A service with many links is taller, so that their arrows stay apart.
    height: Math.max(
      60 + 18 * Math.min(listedParts(parts, services).length, SHOWN_PARTS),
      20 * ends.filter((end) => end === name).length,
    ),
  }));
  const room = narrow ? ROOM.narrow : ROOM.wide;
  const across = layOutMap(sized, links, false, room);
  const downwards = narrow ? layOutMap(sized, links, true, room) : across;
  return downwards.width < across.width ? downwards : across;
}

function listedParts(parts: ServiceOutline['parts'], services: ServiceOutline[]): ServiceOutline['parts'] {
  return services.length > MOST_WITH_PARTS ? [] : parts;
}

function placeOf({ x, y, width, height }: Box) {
  return { x: x - width / 2, y: y - height / 2, width, height };
}

/** Shows a link's message names: all if they fit, or else the first and the number of the others. */
function Names({ messages }: Pick<Link, 'messages'>) {
  const all = messages.join(', ') || 'HTTP';
  const fits = all.length <= 19 || messages.length === 1;
  return (
    <span class="names">
      <span>{fits ? all : messages[0]}</span>
      {!fits && <span class="quiet">+{messages.length - 1}</span>}
    </span>
  );
}

function LinkLabel({ link, traffic, status }: { link: Link; traffic?: Traffic; status?: PlatformStatus }) {
  const { kind, from, to, messages } = link;
  const rate = rateOf(link, traffic);
  const waiting = waitingOf(link, status);
  const figures = [
    ...(rate === undefined ? [] : [formatRate(rate)]),
    ...(waiting !== undefined && (waiting > 0 || rate === undefined) ? [`${formatCount(waiting)} queued`] : []),
  ];
  return (
    <div class={`label ${kind}`} title={`${from} to ${to}, ${kind}: ${messages.join(', ') || 'over HTTP'}`}>
      <Names messages={messages} />
      <span class={rate ? 'rate' : 'quiet'}>{figures.join(' · ') || kind}</span>
    </div>
  );
}

interface CardProps {
  service: ServiceOutline;
  traffic: Traffic | undefined;
  choose(name?: string): void;
}

function ServiceCard({ service, traffic, choose }: CardProps) {
  const { system, status, incidents } = usePlatform();
  const { name } = service;
  const parts = listedParts(service.parts, system.services);
  const shown = parts.length > SHOWN_PARTS ? parts.slice(0, SHOWN_PARTS - 1) : parts;
  const trouble = troubleOf(name, incidents);
  return (
    <a
      class={trouble ? 'node troubled' : 'node'}
      style={hueOf(system, name)}
      href={href(['map', name])}
      onPointerEnter={() => choose(name)}
      onFocus={() => choose(name)}
      onPointerLeave={() => choose()}
      onBlur={() => choose()}
    >
      <strong>{name}</strong>
      {trouble ? (
        <Badge tone="bad">{trouble}</Badge>
      ) : (
        <span class="quiet">{describeLoad(service, traffic, status)}</span>
      )}
      {shown.map(({ kind, name: part }) => (
        <span key={`${kind} ${part}`}>
          <span class="quiet">{kind}</span> {part}
        </span>
      ))}
      {shown.length < parts.length && <span class="quiet">and {parts.length - shown.length} more</span>}
    </a>
  );
}

/** Describes a service's load: the events that it has published, or else the work that waits for it. */
function describeLoad({ name, topic, groups, queues }: ServiceOutline, traffic?: Traffic, status?: PlatformStatus) {
  const measured = traffic?.services.find((each) => each.name === name);
  if (topic !== undefined) return measured ? countOf(measured.events, 'event') : '–';
  if (!status) return '–';
  const own = status.groups.filter(({ group }) => groups.some((each) => each.name === group));
  if (groups.length > 0)
    return `${countOf(
      own.reduce((sum, { lag }) => sum + lag, 0),
      'record',
    )} behind`;
  return `${formatCount(waitingOf({ queues }, status) ?? 0)} queued`;
}

function useMedia(query: string): boolean {
  const [matches, setMatches] = useState(matchMedia(query).matches);
  useEffect(() => {
    const media = matchMedia(query);
    const follow = () => setMatches(media.matches);
    media.addEventListener('change', follow);
    return () => media.removeEventListener('change', follow);
  }, [query]);
  return matches;
}
