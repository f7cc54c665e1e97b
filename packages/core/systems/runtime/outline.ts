import { nameOf, type CommandType, type EventType } from '@tradewind/messages/contract.ts';
import { topicOf } from '@tradewind/messages/names.ts';
import { queuesOf } from '../../commands/queues.ts';
import type { Link, MessageOutline, Outline, ServiceOutline } from '../../parts/outline-types.ts';
import type { DeclaredService } from '../../services/service.ts';
import { firstOf } from '../../tenants/tenants.ts';
import type { System } from '../system.ts';
import { manifestOf, type Manifest } from './manifest.ts';

/** The kinds of parts that the outline lists by name. */
const NAMED_KINDS = [
  'saga',
  'aggregate',
  'view',
  'projection',
  'worker',
  'port',
  'schedule',
  'reaction',
  'webhook',
  'source',
];

/** Describes a system for people, as JSON: the console draws it without the system's code. */
export function outlineOf(system: System, { routes }: Pick<Manifest, 'routes'> = manifestOf(system)): Outline {
  const { name, description, services } = system;
  const firstTenant = firstOf(system.tenants);
  const parts = services.flatMap(({ parts, contract }) => parts.flatMap((part) => part.outline?.(contract) ?? []));
  return {
    name,
    ...(description !== undefined && { description }),
    ...(system.tenants && { hasTenants: true }),
    ...(firstTenant !== undefined && { firstTenant }),
    routes,
    services: services.map(toServiceOutline),
    links: services.flatMap((from) => services.flatMap((to) => linksBetween(from, to))),
    sagas: parts.filter((part) => part.kind === 'saga'),
    views: parts.filter((part) => part.kind === 'view'),
    schedules: parts.filter((part) => part.kind === 'schedule'),
    reactions: parts.filter((part) => part.kind === 'reaction'),
  };
}

function toServiceOutline({ name, contract, needs, parts }: DeclaredService): ServiceOutline {
  // The port that stores views belongs to the runtime, so the outline leaves it out.
  const ofViews = parts.flatMap(({ kind, uses = [] }) => (kind === 'view' ? uses : []));
  const declared = parts.filter((part) => !ofViews.includes(part));
  return {
    name,
    ...(needs.store && { topic: topicOf(name) }),
    parts: NAMED_KINDS.flatMap((kind) =>
      declared.flatMap((part) => (part.kind === kind && part.name ? [{ kind, name: part.name }] : [])),
    ),
    commands: Object.values(contract.commands).map(toMessageOutline),
    events: Object.values(contract.events).map(toMessageOutline),
    queues: queuesOf(needs).map((queue) => queue.name),
    groups: needs.groups.map(({ name: group, parks = false }) => ({ name: group, parks })),
  };
}

function linksBetween(from: DeclaredService, to: DeclaredService): Link[] {
  const ends = { from: from.name, to: to.name };
  const handled = to.needs.handles.map(nameOf);
  const commands = from.needs.sends.filter((command) => handled.includes(nameOf(command)));
  const events = to.needs.reads.filter(({ service }) => service === from.name);
  const isSent = (command: CommandType) => commands.some((each) => nameOf(each) === nameOf(command));
  const answers = from.needs.awaits.filter(({ command }) => isSent(command)).map(({ answer }) => answer);
  const links: Link[] = [
    {
      kind: 'commands',
      ...ends,
      messages: commands.map(({ type }) => type),
      countedBy: wireTypesOf(answers),
      queues: queuesOf(to.needs).flatMap(({ name, command }) => (isSent(command) ? [name] : [])),
    },
    { kind: 'events', ...ends, messages: events.map(({ type }) => type), countedBy: wireTypesOf(events), queues: [] },
  ];
  const calls = from.needs.calls.some(({ service }) => service === to.name);
  const questions = (from.needs.asks ?? []).flatMap(({ service, type }) => (service === to.name ? [type] : []));
  return [
    ...links.filter(({ messages }) => messages.length > 0),
    ...(calls ? [{ kind: 'calls' as const, ...ends, messages: questions, countedBy: [], queues: [] }] : []),
  ];
}

function toMessageOutline({ type, definition }: CommandType | EventType): MessageOutline {
  return { name: type, type: definition.type };
}

function wireTypesOf(events: readonly EventType[]): string[] {
  return [...new Set(events.map(({ definition }) => definition.type))];
}
