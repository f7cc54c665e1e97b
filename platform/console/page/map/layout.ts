import { Graph, layout, type EdgeLabel, type GraphLabel, type NodeLabel } from '@dagrejs/dagre';
import type { Link } from '@tradewind/core/parts/outline-types.ts';

export interface Size {
  width: number;
  height: number;
}
/** A rectangle on the map; `x` and `y` are its centre. */
export interface Box extends Size, Point {}
interface Point {
  x: number;
  y: number;
}

export interface MapLayout extends Size {
  services: { name: string; box: Box }[];
  /** The links between services. `path` is an SVG path from the sender to the receiver. */
  links: { link: Link; label: Box; path: string }[];
}

type Sized = { name: string } & Size;

const LABEL: Size = { width: 132, height: 38 };
const GAP = 18;
const MARGIN = 4;

/**
 * Places services in ranks, senders of commands first, with a label on each link. Links of a service to itself are left
 * out. Services without links follow in rows beneath, since they would all share the first rank.
 * @param downwards whether the ranks follow each other from top to bottom, and not from left to right.
 * @param room the width that those rows may fill, if the ranks take less.
 */
export function layOutMap(services: Sized[], all: Link[], downwards: boolean, room = 0): MapLayout {
  const links = all.filter(({ from, to }) => from !== to);
  const isLinked = ({ name }: Sized) => links.some(({ from, to }) => from === name || to === name);
  const map: MapLayout =
    links.length > 0
      ? layOutRanks(services.filter(isLinked), links, downwards)
      : { width: 0, height: 0, services: [], links: [] };
  const rowWidth = Math.max(map.width, room);
  let [left, top] = [Infinity, 0];
  for (const { name, width, height } of services.filter((each) => !isLinked(each))) {
    if (left + width + MARGIN > rowWidth) [left, top] = [MARGIN, map.height === 0 ? MARGIN : map.height - MARGIN + GAP];
    map.services.push({ name, box: { x: left + width / 2, y: top + height / 2, width, height } });
    map.width = Math.max(map.width, left + width + MARGIN);
    map.height = Math.max(map.height, top + height + MARGIN);
    left += width + GAP;
  }
  return map;
}

function layOutRanks(services: Sized[], links: Link[], downwards: boolean): MapLayout {
  // The layout is always computed from left to right, and rotated at the end if needed.
  const turn = <T extends Size>(size: T): T => (downwards ? { ...size, width: size.height, height: size.width } : size);
  const turnPoint = <T extends Point>(point: T): T => (downwards ? { ...point, x: point.y, y: point.x } : point);
  const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>({ multigraph: true });
  graph.setGraph({ rankdir: 'LR', nodesep: GAP, edgesep: 8, ranksep: 96, marginx: MARGIN, marginy: MARGIN });
  for (const { name, width, height } of services) graph.setNode(nodeOf(name), turn({ width, height }));
  const edges = links.map((link, at) => {
    const [first, second] = leadsForward(link, links) ? [link.from, link.to] : [link.to, link.from];
    const edge: EdgeLabel = { ...turn(LABEL), labelpos: 'c' };
    graph.setEdge(nodeOf(first), nodeOf(second), edge, String(at));
    return { link, edge };
  });
  layout(graph);
  const boxes = new Map(services.map(({ name }) => [name, toBox(graph.node(nodeOf(name)))]));
  const routes = edges.map(({ link, edge }) => toRoute(link, edge, boxes));
  const { width = 0, height = 0 } = graph.graph();
  return {
    ...turn({ width, height }),
    services: [...boxes].map(([name, box]) => ({ name, box: turnPoint(turn(box)) })),
    links: routes.map((route) => ({
      link: route.link,
      label: turnPoint(turn(route.label)),
      path: toPath([portOf(route, 'from', routes), ...route.via, portOf(route, 'to', routes)], turnPoint),
    })),
  };
}

/**
 * Returns a service's node id. It has a prefix, since the graph keeps nodes in a plain object, and a service may be
 * called `constructor`.
 */
function nodeOf(service: string): string {
  return `service ${service}`;
}

/**
 * Whether a link runs in the graph's direction. All links between two services get one direction: that of their
 * commands, or else of their events.
 */
function leadsForward({ from, to }: Link, links: Link[]): boolean {
  const weight = (sender: string, receiver: string) =>
    links
      .filter((link) => link.from === sender && link.to === receiver)
      .reduce((sum, { kind, messages }) => sum + 1 + messages.length * (kind === 'commands' ? 1_000 : 1), 0);
  const lead = weight(from, to) - weight(to, from);
  return lead === 0 ? from < to : lead > 0;
}

function toBox({ x = 0, y = 0, width = 0, height = 0 }: Partial<Box> = {}): Box {
  return { x, y, width, height };
}

interface Route {
  link: Link;
  label: Box;
  from: Box;
  to: Box;
  /** The points that the link passes through, from sender to receiver. */
  via: Point[];
}

/** Routes a link straight through each rank that it crosses, so that its curves stay in the gaps between ranks. */
function toRoute(link: Link, edge: EdgeLabel, boxes: Map<string, Box>): Route {
  const [from, to, label] = [toBox(boxes.get(link.from)), toBox(boxes.get(link.to)), toBox(edge)];
  const direction = Math.sign(to.x - from.x);
  const points: Point[] = edge.points ?? [];
  const via = points.slice(1, -1).flatMap(({ x, y }) => {
    const rank = [...boxes.values()].filter((box) => Math.abs(box.x - x) < 1);
    const half = (rank.length > 0 ? Math.max(...rank.map(({ width }) => width)) : label.width) / 2;
    return [x - half, x + half].map((each) => ({ x: each, y }));
  });
  return { link, label, from, to, via: via.sort((a, b) => direction * (a.x - b.x)) };
}

/**
 * Returns the point where a link meets a service's box. The links on one side are spread out in an order in which they
 * do not cross.
 */
function portOf(route: Route, end: 'from' | 'to', routes: Route[]): Point {
  const nearest = (each: Route, at: 'from' | 'to') => each.via.at(at === 'from' ? 0 : -1) ?? each.label;
  const box = route[end];
  const side = Math.sign(nearest(route, end).x - box.x);
  const neighbours = routes
    .flatMap((each) =>
      (['from', 'to'] as const)
        .filter((at) => each[at].x === box.x && each[at].y === box.y)
        .map((at) => nearest(each, at)),
    )
    .filter(({ x }) => Math.sign(x - box.x) === side)
    .sort((a, b) => a.y - b.y);
  const share = (neighbours.indexOf(nearest(route, end)) + 1) / (neighbours.length + 1);
  return { x: box.x + (side * box.width) / 2, y: box.y + (share - 0.5) * box.height };
}

/** Builds a link's SVG path. Each end is straight for a few pixels, so that an arrowhead sits on its line. */
function toPath(points: Point[], turn: (point: Point) => Point): string {
  const write = (point: Point) => `${turn(point).x.toFixed(1)} ${turn(point).y.toFixed(1)}`;
  return points
    .map((point, at) => {
      const before = points[at - 1];
      if (!before) return `M ${write(point)}`;
      const stub = at === points.length - 1 ? 8 * Math.sign(point.x - before.x) : 0;
      const end = { ...point, x: point.x - stub };
      const x = (before.x + end.x) / 2;
      return `C ${write({ x, y: before.y })} ${write({ x, y: end.y })} ${write(end)} L ${write(point)}`;
    })
    .join(' ');
}
