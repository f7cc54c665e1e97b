import { actAs, currentPrincipal } from '@tradewind/chassis/acting.ts';
import { toPrincipal } from '@tradewind/chassis/http/caller.ts';
import type { Route } from '@tradewind/chassis/http/route.ts';
import type { EventStore, OutgoingTask } from '@tradewind/event-store/port.ts';
import type { Log } from '@tradewind/log/port.ts';
import type { NewEvent } from '@tradewind/messages/envelope.ts';
import { principalOf, SYSTEM } from '@tradewind/messages/principal.ts';
import type { Tasks } from '@tradewind/tasks/port.ts';

interface Ports {
  store?: Pick<EventStore, 'append'> | undefined;
  log?: Log | undefined;
  tasks?: Tasks | undefined;
}

/** Wraps a route so that the events and commands that it writes name the request's caller as their principal. */
export function attributeRoute(route: Route): Route {
  return { ...route, handle: (request) => actAs(toPrincipal(request.caller), () => route.handle(request)) };
}

/**
 * Wraps a service's ports so that each new event and command names its principal: the user or service that caused it.
 * What a command handler writes gets the principal of the command. What a log consumer writes always gets the principal
 * `system`.
 */
export function attributePorts<Given extends Ports>(ports: Given): Given {
  const { store, log, tasks } = ports;
  return {
    ...ports,
    store: store && { ...store, append: attributeAppend(store) },
    log: log && { ...log, subscribe: attributeSubscribe(log) },
    tasks: tasks && attributeTasks(tasks),
  };
}

function attributeAppend(store: Pick<EventStore, 'append'>): EventStore['append'] {
  return (writes, effects) =>
    store.append(
      writes.map((write) => ({ ...write, events: write.events.map(stamp) })),
      effects?.tasks?.length ? { ...effects, tasks: effects.tasks.map(stampTask) } : effects,
    );
}

function attributeSubscribe(log: Log): Log['subscribe'] {
  return (options, handle) => log.subscribe(options, (...batch) => actAs(SYSTEM, () => handle(...batch)));
}

function attributeTasks(tasks: Tasks): Tasks {
  return {
    ...tasks,
    publish: (messages) => tasks.publish(messages.map(stampTask)),
    consume: (queue, options, handle) =>
      tasks.consume(queue, options, (delivery) => actAs(principalOf(delivery.envelope), () => handle(delivery))),
  };
}

/** Adds the current principal (the caller, or the system) to a message, unless the message already names one. */
function stamp<Message extends NewEvent>(message: Message): Message {
  return message.authtype === undefined ? { ...message, ...currentPrincipal() } : message;
}

function stampTask(task: OutgoingTask): OutgoingTask {
  return task.envelope.authtype === undefined ? { ...task, envelope: stamp(task.envelope) } : task;
}
